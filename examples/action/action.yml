# A GitHub action. Use it as `uses: OWNER/touchstone/examples/action@REF`, where OWNER and REF identify your copy of Touchstone.
# It runs on the job's Node.js, so select a supported one first (actions/setup-node@v7 with node-version: 26), and install
# your node's own dependencies.
name: Touchstone
description: Runs the conformance suite of your node in the simulator, and suggests what to fix next
inputs:
  system:
    description: The system that the node implements, such as mutex-ledger
    required: true
  node:
    description: The command that starts the node, such as python3 my_node.py
    required: true
  flags:
    description: Additional flags for touchstone conform, such as --black-box --seeds 3
    default: ''
runs:
  using: composite
  steps:
    - name: Build Touchstone
      shell: bash
      working-directory: ${{ github.action_path }}/../..
      run: npm ci --no-audit --no-fund
    - name: Test the node
      shell: bash
      env:
        SYSTEM: ${{ inputs.system }}
        NODE_PROGRAM: ${{ inputs.node }}
        FLAGS: ${{ inputs.flags }}
      # The inputs are passed as environment variables, so the shell never executes them. FLAGS is only split on whitespace.
      run: |
        set -f
        node "$GITHUB_ACTION_PATH/../../dist/src/cli/main.js" conform "$SYSTEM" --node "$NODE_PROGRAM" --sim $FLAGS
