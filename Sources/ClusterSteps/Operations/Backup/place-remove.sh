# Removes files of the folder $2 of the place $1, in the order given, and stops at the first that stays.
folder=$1/$2
shift 2
for path; do
    rm -f -- "$folder/$path" || exit 1
done
# rmdir refuses a folder that still holds anything, which is what is wanted.
find "$folder" -depth -type d -exec rmdir {} \; 2>/dev/null || :
