/* The tables for C++ exceptions take a tenth of the program, and nothing in it catches one. Debuggers and perf follow Swift's frame pointers. */
SECTIONS { /DISCARD/ : { *(.eh_frame .gcc_except_table .gcc_except_table.*) } } INSERT AFTER .text;
