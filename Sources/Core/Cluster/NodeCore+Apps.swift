package import Activities
import Consensus
import Coordination
package import Delivery
import Wire

/// Apps are added and changed while the node runs.
extension NodeCore {
    /// Takes what `new` says of apps, and serves what the cluster already has of new ones. The apps known so far must
    /// come first in it, in their order.
    package func useApps(of new: OwnerSettings, now: Moment) {
        guard identity != nil, !isOver else { return }
        let now = look(at: now)
        let known = owner.settings.apps.count
        owner.useApps(of: new, now: now)
        channels.use(owner.settings)
        guard new.apps.count > known else { return }
        showChannels(of: Set(new.apps.dropFirst(known)), now: now)
        owner.adoptUnread(firstApp: known, now: now)
        translateOwner(now: now)
        settle(now: now)
    }

    private func showChannels(of apps: Set<String>, now: Moment) {
        let names: [[UInt8]] = state.channels.keys.filter { name in
            guard let key = Key(nameBytes: name) else { return false }
            return apps.contains(key.app)
        }
        for name in names.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            showChannel(name, now: now)
        }
        guard !names.isEmpty, coordinatesTerm != nil else { return }
        // The catalogue has left these channels out and would make them a second time, so it reads the log again.
        channels.pause(untilApplied: consensus?.lastIndex ?? 0, dropping: [ChannelCatalogue.Effect](), into: &effects)
    }
}
