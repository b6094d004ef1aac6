internal import CLinux

/// Rows and columns of a terminal.
package struct TerminalSize: Sendable, Hashable {
    /// Lines.
    package var rows: Int
    /// Characters in a line.
    package var columns: Int

    /// Makes a size.
    package init(rows: Int, columns: Int) {
        self.rows = rows
        self.columns = columns
    }

    /// What the terminal says; 24 × 80 when it does not.
    package static func current(_ descriptor: Int32) -> TerminalSize {
        var rows: UInt16 = 0
        var columns: UInt16 = 0
        guard crl_terminal_size(descriptor, &rows, &columns) == 0, rows > 0, columns > 0 else {
            return TerminalSize(rows: 24, columns: 80)
        }
        return TerminalSize(rows: Int(rows), columns: Int(columns))
    }
}
