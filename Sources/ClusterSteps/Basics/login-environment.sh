# Defines `restore_login_environment`, which gives an operator's own script the variables that Rollbook has set aside for its own.
restore_login_environment() {
    local variable
    for variable in ${ROLLBOOK_SET_ASIDE-}; do
        unset "$variable"
        eval "[ -z \"\${ROLLBOOK_LOGIN_$variable+set}\" ] || export \"$variable=\$ROLLBOOK_LOGIN_$variable\""
        unset "ROLLBOOK_LOGIN_$variable"
    done
    unset ROLLBOOK_SET_ASIDE
}
