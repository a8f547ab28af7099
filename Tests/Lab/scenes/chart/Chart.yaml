# A release to delete, restore and upgrade. It serves `word` on the node port 30081.
apiVersion: v2
name: site
version: 1.0.0
