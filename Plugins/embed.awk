# Writes the given files as Swift literals into `output`.
#
# drain-node.sh becomes `Script.drainNode`, a StaticString, without its opening comment. A line `. Layer/Folder/library.sh` is replaced
# by that file below `root`, once per script. NAME.yaml becomes `embeddedYAML["NAME"]`, unchanged.

function contents(file, is_script,    line, text, status, in_header) {
    if (included[file]++) return ""
    in_header = is_script
    while ((status = (getline line <file)) > 0) {
        if (in_header && line ~ /^#/) continue
        in_header = 0
        if (is_script && line ~ /^\. [A-Za-z\/]+\/[a-z0-9-]+\.sh$/) text = text contents(root "/" substr(line, 3), 1)
        else text = text line "\n"
    }
    if (status < 0) { print ARGV[i] ": error: cannot read " file >"/dev/stderr"; exit 1 }
    close(file)
    return text
}

function literal(text) { return "####\"\"\"\n" text "\n\"\"\"####" }

function camel_case(name,    at) {
    while ((at = index(name, "-"))) name = substr(name, 1, at - 1) toupper(substr(name, at + 1, 1)) substr(name, at + 2)
    return name
}

BEGIN {
    for (i = 1; i < ARGC; i++) {
        split("", included)
        name = ARGV[i]; sub(/.*\//, "", name)
        if (sub(/\.(py|sh)$/, "", name)) scripts = scripts "static let " camel_case(name) ": StaticString = " literal(contents(ARGV[i], 1)) "\n"
        else if (sub(/\.yaml$/, "", name)) yaml = yaml "\"" name "\": " literal(contents(ARGV[i], 0)) ",\n"
    }
    if (scripts) print "enum Script {\n" scripts "}" >output
    if (yaml) print "let embeddedYAML: [String: String] = [\n" yaml "]" >output
}
