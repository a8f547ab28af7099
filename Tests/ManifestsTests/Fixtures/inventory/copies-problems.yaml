# Places that cannot be, and copies that would leave the controller in the clear.
format: 1
cluster: { id: lab }
backup:
  copies:
    - { name: a, to: "sftp://host/folder" }
    - { name: b, to: "ssh://-x@host/folder" }
    - { name: c, to: "ssh://host/folder/../x" }
    - { name: d, to: "rclone:offsite:bucket" }
    - { name: e, to: "rclone::s3,secret_access_key=x:bucket", rcloneConfig: x }
    - { name: near, to: "ssh://host/a" }
    - { name: near, to: "ssh://host/b", retention: { last: 0, daily: 0, weekly: 0, monthly: 0 } }
    - { to: "ssh://host/c", folder: /x }
    - { name: f, to: "ssh://host/d", retention: never }
masters:
  - { name: master1, address: 10.77.0.11 }
