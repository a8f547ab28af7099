extension PreflightFailure {
    /// Certificates and etcd's disk.
    static let ofControlPlanes: [Self] = [
        certificate(
            "a certificate that ends in 5 days",
            days: 5,
            "BLOCKED: /etc/kubernetes/pki/apiserver.crt, port 6443: ends in ",
            "Next: rollbook run certificates-renew"
        ),
        certificate(
            "a certificate that ends in 20 days, which is a warning",
            days: 20,
            "WARNING: /etc/kubernetes/pki/apiserver.crt, port 6443: ends in ",
            ". Next: rollbook run certificates-renew",
            codes: [0]
        ),
        certificate(
            "an expired certificate",
            days: -1,
            "BLOCKED: /etc/kubernetes/pki/apiserver.crt, port 6443: expired 24 hours ago",
            "Next: rollbook run certificates-recover"
        ),
        Self(
            "a certificate that a manifest names is gone",
            "certificates",
            on: ["master2"],
            "keep /etc/kubernetes/pki/apiserver.crt; rm /etc/kubernetes/pki/apiserver.crt",
            finds: [
                "master2 preflight.certificates BLOCKED: /etc/kubernetes/manifests/kube-apiserver.yaml names"
                    + " /etc/kubernetes/pki/apiserver.crt, which does not exist Next: rollbook run certificates-recover"
            ]
        ),
        // A disk cannot be made that slow here without harm to the cluster: curl answers in etcd's place.
        Self(
            "a disk that syncs slowly",
            "etcd-disk",
            on: ["master1"],
            #"""
            fake curl <<'END'
            for what in wal_fsync backend_commit; do
                for bucket in 0.128:10 0.256:1000 +Inf:1000; do
                    echo "etcd_disk_${what}_duration_seconds_bucket{le=\"${bucket%%:*}\"} ${bucket##*:}"
                done
            done
            END
            """#,
            finds: [
                "master1 preflight.etcd-disk BLOCKED: etcd's disk is too slow: 99 % of 1000 WAL syncs took at most 254.",
                "254.7 ms (wanted: 25 ms) Next: move etcd's folder to a disk of its own (SSD or NVMe)",
            ]
        ),
        Self(
            "etcd's measurements cannot be read, which is a warning",
            "etcd-disk",
            on: ["master1"],
            "filter accept 'tcp dport 2381 reject'",
            finds: ["master1 preflight.etcd-disk WARNING: etcd serves no metrics over HTTP"],
            codes: [0]
        ),
    ]

    /// The API server reads its certificate again when the file changes.
    private static let untilServed = """
        serial() { openssl x509 -noout -serial; }
        until_so '[ "$(serial </etc/kubernetes/pki/apiserver.crt)" = "$(openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | serial)" ]'
        """

    /// The apiserver's own certificate, signed again by the cluster's authority.
    private static func certificate(
        _ name: String,
        days: Int,
        _ found: String,
        _ next: String,
        codes: [Int32] = [13, 15]
    ) -> Self {
        Self(
            name,
            "certificates",
            on: ["master2"],
            """
            cd /etc/kubernetes/pki; keep /etc/kubernetes/pki/apiserver.crt; made /run/new.csr /run/new.crt
            openssl x509 -x509toreq -copy_extensions copy -in apiserver.crt -signkey apiserver.key -out /run/new.csr 2>/dev/null
            openssl x509 -req -copy_extensions copy -in /run/new.csr -CA ca.crt -CAkey ca.key -set_serial 7 -days \(days) -out /run/new.crt 2>/dev/null
            cat /run/new.crt >apiserver.crt
            \(untilServed)
            """,
            undo: untilServed,
            finds: ["master2 preflight.certificates \(found)", next],
            codes: codes
        )
    }
}
