import Testing

@testable import RemoteShell

@Suite("What to do when sudo refuses")
struct SudoRefusalTests {
    @Test(
        "what sudo says decides what is proposed",
        arguments: [
            ("sudo: a password is required", "becomePasswordFile"),
            ("Sorry, user ops is not allowed to execute '/bin/sh -c x' as root on worker1.", "/bin/sh is what is run"),
            ("ops is not in the sudoers file.", "/bin/sh is what is run"),
            ("sudo: sorry, you must have a tty to run sudo", "!requiretty"),
            ("sudo: interactive authentication is required", "becomePasswordFile"),
            ("sudo: I'm sorry ops. I'm afraid I can't do that", "/bin/sh is what is run"),
            ("sudo: Authentication failed, try again.", "user's password"),
            ("sh: 1: sudo: not found", "install sudo"),
            (".bashrc: line 9: kubectl: command not found sudo: a password is required", "becomePasswordFile"),
            ("sudo: Account or password is expired, reset your password and try again", "passwd USER"),
            ("sudo: account validation failure, is your account locked?", "chage --list"),
            ("sudo: The \"no new privileges\" flag is set, which prevents sudo from running as root.", "sshd's unit"),
        ]
    )
    func proposes(said: String, part: String) { #expect(SudoRefusal.next(after: said).contains(part)) }
}
