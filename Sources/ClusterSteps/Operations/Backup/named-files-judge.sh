# `judge` reads lines of classes and paths. It prints `path`, `missing`, and `read` for files to search for further names.
judge() { while read -r class named; do for p in $named; do
    usable "$p" || continue
    if [ ! -e "$p" ]; then
        case $class$p in *[*?[]*|*bin/*) ;; [CF]*) printf 'missing %s\n' "$p" ;; esac
        continue
    fi
    if [ -f "$p" ]; then
        [ -x "$p" ] && [ "$(head -c 4 "$p" | tail -c 3)" = ELF ] && continue
        case $class in [fv]) small "$p" 1 || continue ;; esac
    elif [ -d "$p" ]; then
        case $class in f) continue ;; v) small "$p" 1 || continue ;; esac
    else continue; fi
    printf 'path %s\n' "$p"
    case $class in [cC]) find "$p" -type f -size -2048 -printf 'read %p\n' ;; esac
done; done; }
