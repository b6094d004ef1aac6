extension Code {
    /// Another process has the data directory open.
    public static let storageLocked = Code(
        "CRL-S100", "storage-locked", "The data directory is in use by another process.",
        "Stop that process, or set a different data_dir for this node.", exit: .cannotCreate)
    /// The directory or its files cannot be made or opened.
    public static let storageUnusable = Code(
        "CRL-S101", "storage-unusable", "The data directory cannot be opened.",
        "Check that data_dir is a directory and that the node's user can write to it.", exit: .cannotCreate)
    /// The database was written by a newer release, and this one cannot read it.
    public static let storageNewer = Code(
        "CRL-S102", "storage-newer", "The database was written by a newer version of Carillon.",
        "Run that version or a later one; no data was changed. To go back, see 'Rolling back' in Docs/Upgrading.md.",
        exit: .config)
    /// The database was written by Carillon 0.1, and needs `carillon migrate`.
    public static let storageTooOld = Code(
        "CRL-S111", "storage-too-old", "The database was written by Carillon 0.1 and must be migrated.",
        "No data was changed. Stop all nodes and run carillon migrate (Docs/UpgradingOlder.md).", exit: .config)
    /// The directories of a 0.1 cluster are missing, corrupt or from different clusters, or migrating them could lose
    /// data.
    public static let migrationRefused = Code(
        "CRL-S120", "migration-refused", "The data of Carillon 0.1 was not migrated.",
        "0.1 can still use its directories. See Docs/UpgradingOlder.md.", exit: .data)
    /// The database file in the data directory was not created by Carillon.
    public static let storageForeign = Code(
        "CRL-S103", "storage-foreign", "The database belongs to another program.",
        "Set data_dir to a directory that only this node uses.", exit: .config)
    /// The node's database file is corrupt.
    public static let storageCorrupt = Code(
        "CRL-S104", "storage-corrupt", "The database file is corrupt.",
        "In a cluster, start this node with an empty data directory. Restore a single node from a backup "
            + "(Docs/Backup.md).", exit: .io)
    /// No room on the disk.
    public static let storageFull = Code(
        "CRL-S105", "storage-full", "The write failed because the disk is full or the database is at its page limit.",
        "Free space on the data directory's volume. A running node resumes automatically; restart a node that "
            + "has exited.", retryable: true, exit: .io)
    /// Reading or writing failed.
    public static let storageIO = Code(
        "CRL-S106", "storage-io", "A database read or write failed. The write may not have been stored.",
        "Check the disk and the kernel log.", retryable: true, exit: .io)
    /// The data directory is an outdated copy: the cluster has already seen this node with newer data.
    public static let storageOutdated = Code(
        "CRL-S108", "storage-outdated", "The data directory is an outdated copy of this node's data.",
        "No action is needed: the node renames the database to node.old.sqlite and syncs from its peers. To "
            + "restore all nodes from backups, see Docs/Backup.md.", exit: .io)
    /// The data directory belongs to another node, as when disks were swapped or a machine was cloned.
    public static let storageOfAnother = Code(
        "CRL-S109", "storage-of-another", "The data directory belongs to another node.",
        "Check data_dir and the volume mounts. Start a new or replacement node with an empty data directory.",
        exit: .config)
    /// The write-ahead log is corrupt or was removed, or the files were copied at different times.
    public static let storageShort = Code(
        "CRL-S110", "storage-short", "The database's latest commits are missing or cannot be verified.",
        "In a cluster, start this node with an empty data directory. If it is the only node, or all nodes "
            + "report this, start with --restored and publish the latest states again (Docs/Backup.md).", exit: .io)
    /// The node was started with `--restored` but has no database. The backup may have been copied to the wrong place.
    public static let backupMissing = Code(
        "CRL-S112", "backup-missing", "The node was started with --restored, but its data directory has no database.",
        "Copy the backup's files directly into the data directory: cp -a BACKUP/. DATA_DIR/ (Docs/Backup.md). "
            + "If this node has no backup, start it without --restored.", exit: .noInput)
    /// Any other error of the database.
    public static let storageFailed = Code(
        "CRL-S107", "storage-failed", "A database operation failed.",
        "The node resumes when a write succeeds. If the error persists, report it as a bug and include this message.",
        retryable: true, exit: .io)

    /// The codes of area S: storage.
    static let storageCodes: [Code] = [
        storageLocked, storageUnusable, storageNewer, storageForeign, storageCorrupt, storageFull, storageIO,
        storageFailed, storageOutdated, storageOfAnother, storageShort, storageTooOld, backupMissing,
        migrationRefused,
    ]
}
