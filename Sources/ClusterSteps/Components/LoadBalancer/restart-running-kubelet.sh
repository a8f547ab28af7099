# A new kubelet has forgotten the back-off of its containers. No container stops.
systemctl try-restart kubelet
