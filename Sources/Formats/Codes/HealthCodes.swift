/// The health conditions that `carillon status` can report. One with exit status 5 makes the cluster unhealthy, because
/// devices miss their newest state or one more failure could not be tolerated. The others are warnings.
extension Code {
    static func condition(
        _ number: Int, _ slug: String, _ meaning: String, _ action: String, isWarning: Bool = false
    ) -> Code {
        Code("CRL-T\(number)", slug, meaning, action, exit: isWarning ? .success : .unhealthy)
    }

    /// Whether this health condition makes the cluster unhealthy. False for a warning.
    public var isUnhealthy: Bool { exit == .unhealthy }

    // MARK: Nodes

    /// Neither the status command nor the other nodes can reach the node.
    public static let nodeSilent = condition(
        100, "node-silent", "A node is not responding.",
        "Start it with its existing data directory. If that is lost and all other nodes are up, start it with an empty "
            + "one, or run carillon node remove NAME. If a two-node cluster lost a disk, run carillon cluster "
            + "recover --name NAME. If the node's key was revoked, create a new key first.")
    /// A node is handing off its shards before it stops.
    public static let nodeStopping = condition(
        101, "node-stopping", "A node is shutting down.", "Wait for it to restart.")
    /// The node left the cluster permanently and was started again.
    public static let nodeRemoved = condition(
        102, "node-removed", "A node was started after its removal from the cluster and cannot rejoin.",
        "Empty its data directory so that it joins as a new node, or disable its service.")
    /// A cluster member is dead and no longer in the configuration, but was never removed.
    public static let nodeForgotten = condition(
        103, "node-forgotten", "A member is not responding and is not listed in cluster.toml.",
        "If it is permanently gone, run carillon node remove NAME.", isWarning: true)
    /// The node's lease expires repeatedly.
    public static let nodeFlapping = condition(
        104, "node-flapping", "A node is flapping and is temporarily not assigned any shards.",
        "Check its host, disk and network for long stalls.", isWarning: true)
    /// A running member is missing from the configuration file that the status command read, which is outdated.
    public static let nodeUnlisted = condition(
        105, "node-unlisted", "A cluster member is not listed in your cluster.toml.",
        "Update cluster.toml on this host.", isWarning: true)

    /// Two running nodes cannot reach each other, although other nodes can reach both.
    public static let linkMissing = condition(
        106, "link-missing", "Two running nodes cannot reach each other. Another node relays their requests.",
        "Check their keys and the network in both directions. If a third node fails, both may become unavailable.")

    /// The node responds to the status command, but not to the other nodes.
    public static let nodeUnheard = condition(
        107, "node-unheard", "A node is running, but its peers cannot reach it.",
        "Check that every node can reach the control and data ports of all others. Keep the node's data directory: it "
            + "is intact.")

    private static let linkAdvice =
        "Check firewalls, routes and keys: every node must reach the data port ([node.NAME] data) of all others. If "
        + "only small messages get through, check the MTU, especially on tunnels and VPNs."

    /// The data connection between two nodes is broken, although their control ports still respond.
    public static let linkSick = condition(
        108, "link-sick",
        "The data connection between two running nodes is down or drops large messages.",
        linkAdvice)
    /// A node reports that its own data connections are down, so it cannot replicate.
    public static let nodeStranded = condition(
        109, "node-stranded",
        "A node cannot replicate because its data connections are down. Its shards move to other nodes if possible.",
        linkAdvice)
    /// A node's copy of the device registry is behind, so it starts no cards.
    public static let registryBehind = condition(
        179, "registry-behind",
        "A node's copy of the device registry is behind. Its starts, renewals and fallback notifications wait, and its "
            + "updates and ends are still sent.",
        "Wait while the node is copying it. Otherwise restore its data connection to the owner of shard 4096, or "
            + "drain the node.",
        isWarning: true)
    /// A node seems to be running (its peers reach it, or it refused the request), but reported no status.
    public static let nodeUnasked = condition(
        118, "node-unasked", "A node appears to be running, but did not respond to the status request.",
        "Check this host's keys and its route to the node's producers port with carillon doctor. If the node has just "
            + "failed, its peers report that within seconds.")
    /// A configured node is not a member: it was never started, or has left permanently.
    public static let nodeAbsent = condition(
        119, "node-absent", "A node in cluster.toml is not a member of the cluster.",
        "If it is new, start it. If it was removed, delete its section and its entry in [cluster] voters from every "
            + "cluster.toml.")

    /// Two processes claim one node name, as when a disk was cloned or a supervisor started a second container.
    public static let nodeDoubled = condition(
        117, "node-doubled", "Two processes are running with the same node name.",
        "Stop the waiting process. To use it instead, stop the active process, then restart the waiting one with an "
            + "empty data directory.")

    /// The latency between two nodes endangers their leases. They are far apart, or the network is congested.
    public static let linkSlow = condition(
        126, "link-slow", "Latency between two nodes is so high that leases may expire before they are renewed.",
        "Check for network congestion. If the latency is expected, multiply all durations in [coordinator] and "
            + "[membership] by the reported factor and restart the nodes; failover slows by that factor. Above 600 "
            + "ms, do not restart: the nodes could not reconnect.")

    // MARK: The cluster

    /// A voter's stored Raft vote or log is corrupt, for example through bit rot.
    public static let voteDamaged = condition(
        127, "vote-damaged", "A voter cannot vote because its stored vote or Raft log is corrupt.",
        "Keep all other voters running. If this persists for a minute, restart the node with an empty data directory. "
            + "If it is the only voter, run carillon cluster recover --name NAME.")
    /// A node cannot read the Raft log, because the coordinator runs a newer release or did so before a rollback.
    public static let nodeLeftBehind = condition(
        129, "node-left-behind", "A node cannot read the coordinator's log, so it cannot vote or serve shards.",
        "Upgrade this node. If no node has ever run a newer version, a voter may be compromised: see Docs/Security.md.")
    /// Nodes resumed the cluster from outdated data, so a node that starts later with newer data cannot join them.
    public static let historiesDiffer = condition(
        128, "histories-differ",
        "Some nodes resumed from outdated data directories. A node with newer data cannot join them.",
        "Decide which data to keep before you restart any node: see 'Diverged histories' in Docs/Recovery.md. "
            + "Phones may show outdated content, so republish the latest states.")

    /// A node cannot resolve its peers' host names, usually because the name server is unreachable.
    public static let namesUnknown = condition(
        149, "names-unknown", "A node cannot resolve the host names of its peers, which may still be running.",
        "Check DNS on its host and the addresses in cluster.toml. Container names resolve only while the containers "
            + "run. No data is lost, and the node retries automatically.")
    /// A running peer does not accept this node's shared key.
    public static let secretsDiffer: Code = condition(
        200, "secrets-differ", "Two nodes have different cluster secrets or shared node keys.",
        "Restart the node that differs with the CARILLON_SECRET, or the shared node key, of the others.",
        isWarning: true)
    /// Nodes bootstrapped a new cluster from empty directories, perhaps because their volumes are not mounted.
    public static let clusterRefounded = condition(
        125, "cluster-refounded", "Existing nodes bootstrapped a new cluster from empty data directories.",
        "Ignore this for a new deployment. Otherwise stop all nodes, mount their original volumes and start them again "
            + "to get the previous cluster back.", isWarning: true)
    /// A node has not joined a cluster yet. A new cluster forms only once all voters have reached each other.
    public static let clusterUnmade = condition(
        110, "cluster-unmade", "A node has not joined a cluster yet.",
        "Start all listed nodes and check that they can reach each other's control ports.")
    /// Nodes of two clusters use the same cluster name.
    public static let clustersDiffer = condition(
        111, "clusters-differ", "The nodes belong to different clusters.",
        "Keep the data directories of the cluster that holds your data. Restart only the other cluster's nodes with "
            + "empty directories.")
    /// No coordinator has been elected.
    public static let coordinatorMissing = condition(
        112, "coordinator-missing", "The cluster has no coordinator. Shards cannot move and leases expire.",
        "Start the voters. Each needs its own volume: one that was started without it cannot vote. If half or more "
            + "have lost their disks, run carillon cluster recover --name NAME.")
    /// So many voters have lost their data that no election can succeed, even with all voters running.
    public static let quorumLost: Code = condition(
        178, "quorum-lost", "Too many voters run on empty data directories, so no coordinator can be elected.",
        "If their volumes still exist, mount them and restart these nodes. Otherwise stop all nodes and run carillon "
            + "cluster recover --name NAME on a survivor: see 'Lost quorum' in Docs/Recovery.md.")
    /// The nodes disagree about the result of the last election.
    public static let coordinatorsDiffer = condition(
        113, "coordinators-differ", "The nodes report different coordinators.",
        "If this persists for more than a few seconds, check the network between the nodes.")
    /// Too few voters are alive, or a new voter is still catching up.
    public static let votersMissing = condition(
        114, "voters-missing", "Too few voters are available. Another failure may leave the cluster without a quorum.",
        "Wait for new voters to catch up. Three voters must be listed in [cluster] voters when the coordinator starts.")
    /// The cluster has a single voter. This is only a warning, because it may be intended.
    public static let voterAlone = condition(
        115, "voter-alone", "The cluster has only one voter and loses its coordinator if that node fails.",
        "List three nodes in [cluster] voters.", isWarning: true)
    /// Losing one zone would cost the voters or a shard their quorum. Nodes without a zone are not counted.
    public static let zoneShared: Code = condition(
        194, "zone-shared", "The voters or a shard's replicas lose their quorum if one zone fails.",
        "Spread the nodes, and the voters among them, over at least three zones.", isWarning: true)
    /// A node has no lease from the coordinator, and so may not send pushes.
    public static let leaseMissing = condition(
        116, "lease-missing", "A node has no lease and cannot send to APNs.",
        "Check that it gets enough CPU, then its connection to the coordinator and its clock.")

    // MARK: Shards

    /// Some shards are not being served, normally because a failover is in progress.
    public static let shardsUnserved = condition(
        120, "shards-unserved", "Some shards are not being served yet.",
        "Wait for the failover to finish. If this persists, run carillon shards --stuck.")
    /// Some shards are unavailable because too few of the nodes with their replicas are alive.
    public static let shardsStuck = condition(
        121, "shards-stuck", "Some shards are unavailable because too few of their replicas are online.",
        "Start the missing nodes. If their data is permanently lost, run carillon shard recover --all --accept-loss.")
    /// Some shards' replicas are gone for good, as after `cluster recover` or replacing two disks at once.
    public static let shardsLost = condition(
        197, "shards-lost", "Some shards are unavailable because their replicas were on removed or replaced nodes.",
        "These replicas will not return. To resume with the remaining data, run carillon shard recover --all "
            + "--accept-loss.")
    /// Some shards are unavailable because their replicas cannot be fetched from nodes that are alive.
    public static let shardsUnread = condition(
        123, "shards-unread", "Some shards are unavailable because running nodes cannot fetch each other's replicas.",
        "No data is lost. Run carillon shards --stuck to find the nodes, then check their data ports ([node.NAME] "
            + "data) in both directions and the MTU.")
    /// Shards have too few replicas to tolerate a node failure. Only a warning, since that may be intended.
    public static let copiesFew = condition(
        124, "copies-few", "The replication factor is too low to tolerate a node failure.",
        "Set [cluster] replicas = 3 and restart the nodes one at a time.", isWarning: true)
    /// Some shards have too few replicas in sync, so one more failure could lose data.
    public static let copiesMissing = condition(
        122, "copies-missing", "Some shards are under-replicated and may not survive another failure.",
        "Wait for the replicas to catch up before you replace another disk.")

    /// A node runs an older release than the one that wrote the rows, as after a rollback.
    public static let nodeOutdated = condition(
        175, "node-outdated", "A node cannot store or read rows written by a newer version of Carillon.",
        "Upgrade this node. If no node has ever run a newer version, a node may be compromised: see Docs/Security.md.")

    // MARK: Delivery

    /// Updates have waited more than 15 s to be sent, and no more specific health condition explains why.
    public static let statesLate = condition(
        130, "states-late", "Updates have been pending for more than 15 s.",
        "Run carillon why NAME for the cause, carillon status --node NODE -o wide for queues, or carillon doctor to "
            + "test the APNs credentials.")
    /// Updates for a few devices have waited more than 15 s, while other devices get theirs.
    public static let destinationsLate = condition(
        131, "destinations-late", "Updates for a few devices have been pending for more than 15 s.",
        "They are retried automatically. If this persists, run carillon why NAME.", isWarning: true)
    /// A node cannot connect to APNs. Other nodes may or may not be affected.
    public static let apnsCutOff = condition(
        132, "apns-cut-off", "A node cannot connect to APNs.",
        "Run carillon doctor on that node's host to test each step of the connection.")
    /// Every APNs request of an app is failing, not just those to particular tokens or channels.
    public static let apnsServesNothing = condition(
        133, "apns-serves-nothing", "All APNs requests of an app have been failing for more than 15 s.",
        "Run carillon doctor to check key_file, key_id, team_id, bundle_id and environment in [app.NAME]. If they are "
            + "correct, check Apple's system status. Docs/APNs.md 3.4 explains each reason.")
    /// The app publishes faster than its budget allows it to send.
    public static let budgetShort = condition(
        134, "budget-short",
        "Updates have been pending for more than 15 s because their app has exhausted its send budget.",
        "Publish less often, or raise the rates in [budget.app] if APNs allows it. For Android, ask Google for a "
            + "higher quota and set fcm_per_minute.")
    /// A node recently replaced an APNs connection whose requests failed while other connections worked.
    public static let connectionReplaced = condition(
        135, "connection-replaced", "A degraded APNs connection was replaced in the last 5 minutes.",
        "For InvalidProviderToken, check key_file, key_id and team_id in [app.NAME] with carillon doctor. If it recurs "
            + "for another reason, check the network and Apple's system status.", isWarning: true)

    /// APNs rejects most of an app's tokens, usually because the configured environment or bundle ID is wrong.
    public static let tokensRefused = condition(
        136, "tokens-refused", "APNs rejects most of an app's push tokens on a node. Those devices receive no updates.",
        "Check that bundle_id and environment in [app.NAME] match the build that registers the tokens. They are "
            + "retried when you correct the settings.")

    /// Pushes fail for an app's tokens in the APNs environment (sandbox or production) that is not its default.
    public static let otherEnvironmentFailing: Code = condition(
        176, "other-environment-failing", "Pushes to tokens of an app's other APNs environment are failing.",
        "If the key is valid in one environment only, set other_environment_key_id and other_environment_key_file in "
            + "[app.NAME]. Otherwise check the connection to that environment's host.", isWarning: true)

    /// A node cannot send an app's messages through FCM. iOS devices are not affected.
    public static let fcmFailing: Code = condition(
        177, "fcm-failing", "A node cannot send to an app's Android devices.",
        "Run carillon doctor with the node's variables, to check the service account, project and connection.")

    /// APNs suddenly rejects most of an app's once valid tokens. They are kept, since a mass uninstall is unlikely.
    public static let tokensDied = condition(
        139, "tokens-died", "APNs suddenly rejected most of an app's previously valid push tokens.",
        "Check Apple's system status. The tokens are kept for 30 minutes and are restored if APNs accepts a sample. "
            + "Push-to-start tokens are retried with the next start.",
        isWarning: true)

    /// APNs rejects all of an app's events for their content or rate, so another connection would not help.
    public static let eventsRefused = condition(
        137, "events-refused", "APNs rejects all events of an app because of their content or rate.",
        "Look up the reason in Docs/APNs.md 3.4 and check an event with carillon lint --kind KIND FILE. For "
            + "TooManyRequests, publish less often or lower the budgets.")
    /// APNs rejected an app's latest event. This is only a warning, because its other events may be accepted.
    public static let eventRefused = condition(
        138, "event-refused", "APNs rejected an app's most recent event.",
        "Look up the reason in Docs/APNs.md 3.4 and check the event with carillon lint --kind KIND FILE.",
        isWarning: true)

    /// APNs accepts an app's starts, but no update tokens follow, as when an iOS upgrade invalidates start tokens.
    public static let startsSilent = condition(
        170, "starts-silent", "APNs accepts an app's starts, but phones are not registering update tokens.",
        "Send a start to a test phone. If no activity appears, its push-to-start token is stale: users must open the "
            + "app so that it can register a new one.", isWarning: true)

    /// Some keys' latest update was rejected or expired. With nothing left to send, they do not count as late.
    public static let statesMissed = condition(
        173, "states-missed",
        "The latest update of a channel or activity was rejected or expired in the last 15 minutes.",
        "Run carillon why NAME for the reason.", isWarning: true)

    // MARK: Channels

    /// Some channels no longer exist at APNs. Their events are still accepted, and wait until they are recreated.
    public static let channelsMissing = condition(
        160, "channels-missing", "Some channels no longer exist at APNs and have not been recreated yet.",
        "Run carillon channel list --app APP. If this persists, check the node's log and run carillon doctor to test "
            + "channel management.")
    /// Channels were recreated at APNs with new IDs. Phones get no updates until the app subscribes to the new ID.
    public static let channelsReplaced = condition(
        161, "channels-replaced",
        "Channels that no longer existed at APNs were recreated with new IDs in the last hour.",
        "Get the new ID with carillon channel show NAME --app APP and have the app subscribe to it. Devices subscribed "
            + "to the old ID receive no updates.",
        isWarning: true)
    /// Creating or deleting an app's channels at APNs is failing. Existing channels keep working.
    public static let channelsUnmanaged = condition(
        162, "channels-unmanaged", "Requests to create or delete an app's channels are failing.",
        "Run carillon doctor to check the Broadcast capability and the management host (port 2195 or 2196). "
            + "Docs/APNs.md 3.4 explains each reason.",
        isWarning: true)

    // MARK: Newer nodes

    private static let newerAdvice = "Run this command with the node's version of carillon for details."

    /// Stands in for an unknown health code that a node of a newer release reports as unhealthy.
    public static let troubleUnknown = condition(
        198, "trouble-unknown", "A node reports a health condition that this version does not recognize.", newerAdvice)
    /// Stands in for an unknown health code that a node of a newer release reports as a warning.
    public static let warningUnknown = condition(
        199, "warning-unknown", "A node reports a warning that this version does not recognize.", newerAdvice,
        isWarning: true)

    /// All codes of area T, in the order in which they are reported: causes before their consequences.
    public static let troubles: [Code] = [
        secretWeak, addressWrong, volumeForeign, volumeReplaced, clockUnset,
        secretsDiffer,
        nodeDoubled, namesUnknown, nodeSilent, nodeStopping, nodeRemoved, nodeForgotten, nodeFlapping, nodeUnlisted,
        linkMissing, nodeUnheard, nodeUnasked, nodeAbsent, linkSick, linkSlow, nodeStranded, registryBehind,
        historiesDiffer, voteDamaged, nodeLeftBehind, nodeOutdated, upgradeBlocked, messagesUndecodable,
        clusterUnmade, clustersDiffer, quorumLost, coordinatorMissing,
        coordinatorsDiffer, votersMissing, voterAlone, leaseMissing, shardsUnserved, shardsStuck, shardsUnread,
        appUnserved, appMissing, eventsWithheld, nodeDiffers,
        shardsLost, copiesMissing, copiesFew, zoneShared,
        statesLate, destinationsLate, apnsCutOff, apnsServesNothing, budgetShort, connectionReplaced, tokensRefused,
        tokensDied, eventsRefused, eventRefused, statesMissed, startsSilent, otherEnvironmentFailing, fcmFailing,
        channelsMissing, channelsReplaced, channelsUnmanaged, cardsFrozen,
        directoryGone, databaseDamaged, diskFailing,
        clockWrong, descriptorsRunOut, descriptorsShort, keysUnreadable, diskFilling,
        tokenEnds, diskSlow, rowsSpoilt, clusterRefounded, dataGivenUp, restoredStart, fileRefused,
        memoryFull, memoryShort, memoryPressure, cpuShort, phonesRefused,
        connectionsLimited, routingIDShared,
        limitReached, limitNear, appPaused, clockUnlikeAPNs, stampsAhead, memoryFlooded, tlsUnusable,
        certificateExpired, certificateEnds, credentialsDiffer, providerKeysDiffer,
        restartNeeded, configurationsDiffer, configurationsChange, troubleUnknown, warningUnknown,
    ]
}
