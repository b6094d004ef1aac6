internal import CarillonActivityTypes
internal import Wire

/// Gives each of a backend's own channels to one activity at a time.
extension ChannelCatalog {
    func change(senderOf key: Key, to sender: ChannelSender) {
        guard var entry = entries[key], entry.sender.mayBecome(sender), entry.takesEvents || !entry.sender.isFree
        else { return }
        entry.sender = sender
        entries[key] = entry
        effects.append(.write(key, entry.row))
        effects.append(.changed(key))
    }
}
