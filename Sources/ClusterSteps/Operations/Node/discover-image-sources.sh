# Read-only: the discovery `found_image_sources`, for missing-images.sh.
. Operations/Node/image-sources.sh
export GOMAXPROCS=1
describe_image_sources
