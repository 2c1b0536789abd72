name: Prepare the container
description: Lets root use the checkout, and installs micromamba for the programs that Debian lacks.
runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$PWD"
      shell: bash
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
        generate-run-shell: false
