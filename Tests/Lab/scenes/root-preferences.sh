# shellcheck shell=dash
# On any host: what root may have set up for working by hand. sudo reads /etc/environment only with the line for PAM, as on Ubuntu.
mkdir -p /root/.kube
cat >/root/.kube/kuberc <<END
apiVersion: kubectl.config.k8s.io/v1beta1
kind: Preference
defaults:
  - command: delete
    options: [{ name: interactive, default: "true" }]
END
printf '%s\n' include 'write-out = "took %{time_total}"' >/root/.curlrc
printf '%s\n' 'TAR_OPTIONS=--exclude=*.key' GZIP=-l ETCDCTL_WRITE_OUT=table CONTAINERD_ADDRESS=/run/other.sock >>/etc/environment
echo 'session required pam_env.so' >>/etc/pam.d/sudo
