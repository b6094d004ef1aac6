/// The health conditions of one node's machine, limits and configuration.
extension Code {
    // MARK: Machines

    /// The disk is full, read-only or broken.
    public static let diskFailing = condition(
        140, "disk-failing", "A node cannot write to its disk, or cannot compact its growing database.",
        "Free disk space or replace the disk. A running node recovers automatically; restart it if it has exited.")
    /// A running node's database is corrupt. Compaction rereads old batches, so it finds this before a restart would.
    public static let databaseDamaged = condition(
        174, "database-damaged", "A node's database is corrupt. The node is serving from memory and cannot restart.",
        "If the cluster is otherwise healthy, restart the node with an empty data directory on a working disk. Keep a "
            + "single-node cluster running until you can restore a backup (Docs/Backup.md): its only intact data is "
            + "in memory.")
    /// A node's disk writes are slow, for example because its volume is throttled.
    public static let diskSlow = condition(
        171, "disk-slow", "Slow disk writes on a node are delaying acknowledgements and elections.",
        "Check for other workloads on the disk, and check the volume's limits (IOPS, burst credits).", isWarning: true)
    /// A node skipped stored rows at startup because their checksums were wrong.
    public static let rowsSpoilt = condition(
        172, "rows-spoilt", "A node skipped corrupt rows at startup.",
        "Replace the disk. The rows are restored from other replicas. In a single-node cluster, republish the latest "
            + "states and register the tokens again.", isWarning: true)
    /// A node's data directory, or a file in it, disappeared while the node was running.
    public static let directoryGone = condition(
        148, "directory-gone", "A running node's data directory, or a file in it, was unmounted, moved or deleted.",
        "Remount it before you restart the node, or the node starts empty. If the data is lost, restart the nodes one "
            + "at a time, each once the cluster is healthy. If only node.sqlite-wal is missing, stop the node with "
            + "SIGTERM to save its contents, then start it again.")
    /// A node is refused a lease because its clock is too far from the cluster's median.
    public static let clockWrong = condition(
        141, "clock-wrong", "A node cannot get a lease because its clock differs from its peers' by more than 2 s.",
        "Synchronize the clock with NTP.")
    /// A node's settings allow more connections than its file descriptor limit does.
    public static let descriptorsShort = condition(
        142, "descriptors-short", "A node's file descriptor limit is too low for its configuration.",
        "Raise the hard limit with LimitNOFILE=, --ulimit nofile= or ulimit -Hn.",
        isWarning: true)
    /// A node is close to its file descriptor limit. At the limit it keeps its connections, but can add no more.
    public static let descriptorsRunOut = condition(
        186, "descriptors-run-out",
        "A node is using at least 90% of its file descriptors. At the limit, new connections fail.",
        "Look for unexpected connections with ss -tn, or raise the limit: immediately with prlimit --pid PID "
            + "--nofile=N, and permanently with LimitNOFILE= or --ulimit nofile=.", isWarning: true)

    /// A node cannot read its key directory, which is gone or has the wrong permissions.
    public static let keysUnreadable = condition(
        143, "keys-unreadable", "A node cannot read its key directory, so new and revoked keys do not take effect.",
        "Restore the directory and its permissions. To revoke a key, delete its file, not the directory.",
        isWarning: true)

    /// A node's HTTPS certificate or key file was replaced by one that it cannot load.
    public static let tlsUnusable = condition(
        185, "tls-unusable",
        "A node cannot load its new HTTPS certificate or key and is still using the previous pair.",
        "Install a valid certificate and key before the next restart. The node reloads them automatically.",
        isWarning: true
    )

    private static let certificateAdvice =
        "Renew the files in http_certificate_file and http_key_file, or their phones_ counterparts. The node reloads "
        + "them automatically."

    /// The HTTPS certificate expires so soon that automatic renewal should already have replaced it.
    public static let certificateEnds = condition(
        195, "certificate-ends",
        "The HTTPS certificate has less than 30 days and less than a sixth of its lifetime left.",
        certificateAdvice, isWarning: true)
    /// The HTTPS certificate has expired. The node can still run and restart, since nothing else needs it.
    public static let certificateExpired = condition(
        196, "certificate-expired", "The HTTPS certificate has expired, so clients reject it.",
        certificateAdvice)

    /// A node replaced its data or Raft log with its peers', as its own was outdated or `cluster recover` was run.
    public static let dataGivenUp = condition(
        144, "data-given-up", "A node discarded its local data in favor of its peers' data.",
        "Ignore this if it was intended. If all nodes were restored from backups, or the discarded data was newer, see "
            + "Docs/Backup.md.", isWarning: true)
    /// A node is running with `--restored`, which should be removed before its next restart.
    public static let restoredStart = condition(
        145, "restored-start", "A node was started with --restored and does not send events that were due before.",
        "Remove --restored before the next restart, or the events pending at that time are skipped too.",
        isWarning: true)

    /// A node's disk is nearly full. Nodes with replicas of the same data tend to fill up together.
    public static let diskFilling = condition(
        146, "disk-filling", "A node's disk is nearly full. Once it is full, the node rejects events.",
        "Free space on the data volume. Check the other nodes too: replicas grow at the same rate.",
        isWarning: true)
    /// An HTTP bearer token expires within a month, after which its callers are refused.
    public static let tokenEnds = condition(
        147, "token-ends", "An HTTP token expires within a month.",
        "Create a new token with carillon keys new --role ROLE --http NAME and deploy it before the old one expires.",
        isWarning: true
    )

    // MARK: Bounds

    /// New keys, tokens or channels are refused because a limit is reached. Existing ones are still served.
    public static let limitReached = condition(
        180, "limit-reached", "A node has reached a limit, and more is rejected.",
        "The settings in [limits] apply after a restart.")
    /// A limit is 80% full, or one that does not concern all producers is reached.
    public static let limitNear = condition(
        181, "limit-near", "A node, producer, app or activity has used at least 80% of a limit.",
        "A producer's settings apply after carillon reload, and those in [limits] after a restart.", isWarning: true)
    /// An admin has paused an app.
    public static let appPaused: Code = condition(
        210, "app-paused", "An admin has paused an app, so its events are stored but not sent.",
        "When its backend is right again, run carillon app resume with the app's name.", isWarning: true)
    /// The cluster refuses new data for lack of memory. Updates, ends and replacement tokens are still accepted.
    public static let memoryFull: Code = condition(
        187, "memory-full", "A node is short of memory, so the cluster refuses new devices, tokens and keys.",
        "Give the nodes more memory, one at a time, or remove devices and activities.")
    /// A node needs more than 80% of its memory, counting its failover reserve. Nothing is refused yet.
    public static let memoryShort: Code = condition(
        188, "memory-short", "A node needs more than 80% of its memory, including its reserve for a failover.",
        "Give the nodes more memory before the cluster refuses new data.", isWarning: true)
    /// Memory is scarce, although the node is well within its own limit. Nothing is refused.
    public static let memoryPressure: Code = condition(
        240, "memory-pressure", "A node's machine is short of memory, or the node is close to its memory.high.",
        "The kernel may throttle or kill the node. Add memory, or give the node a hard limit that fits.",
        isWarning: true)
    /// A node's core thread spends much of its time waiting for a CPU.
    public static let cpuShort: Code = condition(
        201, "cpu-short", "A node gets too little CPU, so its pushes and lease renewals are late.",
        "Raise its CPU limit or request, or move other work off its machine.", isWarning: true)
    /// The phone listener recently refused requests. This is only a warning, because any caller can cause it.
    public static let phonesRefused: Code = condition(
        189, "phones-refused", "The phone listener has turned phones away in the last minute.",
        "Raise the limit that the text names, or spread the phones over more nodes.", isWarning: true)
    /// A node's clock differs from that of APNs. This also detects a cluster whose clocks are all equally wrong.
    public static let clockUnlikeAPNs = condition(
        182, "clock-unlike-apns", "A node's clock differs from the time in the latest APNs response.",
        "Synchronize the clock with NTP. Timestamps, expiration and provider tokens depend on it.", isWarning: true)
    /// Stored keys have timestamps far in the future: all clocks were ahead, or a compromised node forged them.
    public static let stampsAhead = condition(
        183, "stamps-ahead", "A node loaded channels or activities with timestamps more than an hour in the future.",
        "Delivery continues. If no clock was wrong, a node may be compromised: see Docs/Security.md.", isWarning: true)
    /// libzmq may hold much unreadable input, from an attack or from two clients with the same routing identity.
    public static let memoryFlooded = condition(
        184, "memory-flooded", "Clients sent large amounts of unreadable data, which libzmq may never free.",
        "Find the responsible client among those listed. If it sets a routing ID, remove that option; otherwise revoke "
            + "its key. Restart the node to free the memory and to unblock a key.", isWarning: true)
    /// A producer's handshakes were refused at one of its limits. ZeroMQ shows it only a connection that hangs.
    public static let connectionsLimited: Code = condition(
        270, "connections-limited", "A producer opens ZeroMQ connections too often, or keeps too many open.",
        "Keep one socket open for many requests, or use HTTP. Otherwise raise that limit in [producer.NAME] and run "
            + "carillon reload. The warning ends five minutes after the last refusal.", isWarning: true)
    /// Connections that chose their routing ID stay unread, as happens when another connection has the same.
    public static let routingIDShared: Code = condition(
        271, "routing-id-shared", "A client sets a ZeroMQ routing ID, and only one connection with that ID is served.",
        "Remove the socket option ROUTING_ID, also called IDENTITY, from the client. The warning ends an hour after "
            + "the last such connection.", isWarning: true)

    // MARK: The configuration

    /// A node could not reload its configuration file because it is invalid. A restart with that file would fail.
    public static let fileRefused = condition(
        150, "file-refused", "A node rejected its configuration file and is still using the previous configuration.",
        "Fix the errors that carillon reload --dry-run reports, then run carillon reload.", isWarning: true)
    /// Changed settings are waiting for a restart. Only some, such as rights, schemas and keys, apply on a reload.
    public static let restartNeeded = condition(
        151, "restart-needed", "Some changed settings take effect only after a restart.",
        "Restart the nodes one at a time. carillon status shows which are safe to stop.", isWarning: true)

    /// The nodes' configurations differ, so some nodes would refuse requests that others accept.
    public static let configurationsDiffer = condition(
        152, "configurations-differ", "Apps, permissions or cluster-wide settings differ between nodes.",
        "Give all nodes the same cluster.toml or variables, run carillon reload, and restart any node that requires "
            + "it.")

    /// The nodes' configurations began to differ recently, which is normal during a rolling reload or restart.
    public static let configurationsChange = condition(
        153, "configurations-change", "A change to cluster.toml has not reached all nodes yet.",
        "Give the listed nodes the same file or variables, then run carillon reload or restart them. The cluster "
            + "becomes unhealthy if they still differ after 10 minutes.", isWarning: true)

    /// Only a warning, because a rolling change begins with such a node.
    public static let nodeDiffers: Code = condition(
        211, "node-differs",
        "A node started without an app or producer that all others have, or with another bundle ID or environment. "
            + "It owns no shards that another node can serve.",
        "Give it the same cluster.toml or variables as the others, and restart it. If the change is intended, continue "
            + "with the next node.", isWarning: true)

    /// A caller is accepted by some nodes and refused by others, which is normal during a rotation.
    public static let credentialsDiffer: Code = condition(
        220, "credentials-differ", "The nodes accept different tokens or keys from a caller.",
        "Finish the rotation, or give every node the same credential variables or key files.", isWarning: true)

    /// Normal during a rotation. A node that has missed one works until its key is revoked.
    public static let providerKeysDiffer: Code = condition(
        291, "provider-keys-differ", "The nodes send with different APNs or FCM keys.",
        "Give every node the same key and key ID, check them there with carillon doctor, and run carillon reload. A "
            + "key in a variable needs a restart. Do not revoke the former key until this warning has cleared.",
        isWarning: true)

    /// Only a warning, because the upgrade that causes it must be able to go on, and to end it.
    public static let messagesUndecodable: Code = condition(
        250, "messages-undecodable",
        "A node has dropped messages from another node in the last 10 minutes, because it could not decode them. "
            + "Requests that pass between the two can time out.",
        "Compare their versions with carillon members -o wide, and finish the upgrade or roll it back. If both run the "
            + "same release, report the problem with the node's log.", isWarning: true)

    /// Only a warning, because a member that it keeps from serving is reported as unhealthy anyway.
    public static let upgradeBlocked: Code = condition(
        251, "upgrade-blocked",
        "A node is older than Carillon 0.10, or holds the cluster at an older feature level. Nodes of this release "
            + "ignore it, and serve nothing below the level of 0.10.", upgradeAdvice, isWarning: true)

    /// A node stores data of an app that is not configured. Only a warning, since the removal may be intended.
    public static let appMissing = condition(
        190, "app-missing", "A node stores activities, tokens or channels of an app that is not in its configuration.",
        "Restore [app.NAME] under the same name and run carillon reload. If you meant to remove the app, delete its "
            + "data: see 'Remove an app' in Docs/Operating.md.", isWarning: true)
    /// Acknowledged events cannot be sent, as their app is not configured. This later becomes `appMissing`.
    public static let appUnserved = condition(
        191, "app-unserved",
        "A node cannot send recently acknowledged events because their app is not in its configuration.",
        "Restore [app.NAME] under the same name and run carillon reload. If you meant to remove the app, this becomes "
            + "a warning an hour after its last event was due.")
    /// A node withholds acknowledged events because their producer is not authorized. They fail after 10 minutes.
    public static let eventsWithheld = condition(
        192, "events-withheld",
        "A node is holding events because its configuration does not authorize their producer.",
        "Grant the permission in [producer.NAME] on that node and run carillon reload. Held events, including ends, "
            + "fail after 10 minutes. If you meant to revoke the permission, let them fail.")
}
