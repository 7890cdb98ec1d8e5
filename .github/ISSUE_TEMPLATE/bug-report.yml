name: Bug report
description: The driver, its command line or its client library does something wrong.
body:
  - type: markdown
    attributes:
      value: Do not report a vulnerability here. Follow `docs/SECURITY.md` instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Give the commands, their output and the time, and say how to make it happen again.
    validations:
      required: true
  - type: textarea
    id: debug-file
    attributes:
      label: The file of vectron-pd debug
      description: >-
        Run `vectron-pd debug debug.zip` with all nodes in `--address`, if possible while the problem lasts, and drop
        the file here. It holds no key or token, but it names your hosts, collections and operators. Everybody can read
        it here, so look into it first. If you cannot share it, give the output of `vectron-pd --version`.
    validations:
      required: true
  - type: textarea
    id: setup
    attributes:
      label: Your setup and logs
      description: >-
        Say how the driver is installed, and which workers and proxies you use. Attach the nodes' logs from that time,
        because the file above has none.
