# Read-only: the fact `ca.rotation`, parsed by RotationState.
echo '[phase]'; cat "$1/rotation/phase" 2>/dev/null
echo '[end]'
