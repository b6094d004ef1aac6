internal import CLinux
import Codes

/// Refuses a data directory that has lost durable commits, or that cannot show that it has not.
///
/// After a crash, only the `CommitNote` shows that the write-ahead log is complete, so the note is required. After a
/// clean shutdown, the main database file is enough.
struct LossCheck {
    private let directory: String
    private let acceptsLoss: Bool
    private let noted: Int64?

    init(directory: String, settings: StoreSettings) {
        self.directory = directory
        acceptsLoss = settings.acceptsLoss
        noted = CommitNote.read(directory)
    }

    /// Throws if the files' sizes show that commits were lost, or that this cannot be ruled out. Call it before SQLite
    /// opens the database, because SQLite deletes a write-ahead log that it cannot use.
    func checkFiles() throws(Fault) {
        guard !acceptsLoss else { return }
        if size(of: "node.sqlite") == 0 { try compare(newest: 0) }
        if noted == nil, size(of: "node.sqlite-wal") > 0 { throw unverifiable }
    }

    /// Throws if the open database, whose last batch is `newest`, is behind the `CommitNote`, or if that note is
    /// missing after a crash.
    func check(_ database: Database, newest: Int64) throws(Fault) {
        guard !acceptsLoss else { return }
        if noted == nil, try OpenMarker.isSet(in: database) { throw unverifiable }
        try compare(newest: newest)
    }

    private func compare(newest: Int64) throws(Fault) {
        guard let noted, noted > newest else { return }
        throw Fault(.storageShort, "the last batch is \(newest), but node.count records \(noted)", at: directory)
    }

    private var unverifiable: Fault {
        Fault(.storageShort, "node.count is missing or corrupt after an unclean shutdown", at: directory)
    }

    private func size(of file: String) -> Int {
        var status = stat()
        return stat(directory + "/" + file, &status) == 0 ? status.st_size : 0
    }
}
