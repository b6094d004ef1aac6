import CarillonActivityTypes
import CarillonDevices
import CarillonPrimitives
import CarillonRows

/// Decides between two registrations of one update token, as a node would have that had served both in their order. So
/// the later one stays, unless that node would have refused it.
package struct RivalRules {
    /// Which registration stays, and why.
    package enum Verdict {
        case rivalStays
        case ownIsLater
        /// The rival may not take the token, however often it is repeated.
        case rivalIsRefused
    }

    private let context: OwnerContext
    private let registry: DeviceRegistry

    init(context: OwnerContext, registry: DeviceRegistry) {
        self.context = context
        self.registry = registry
    }

    /// Both claims must be dated by the same clock.
    package func verdict(on own: TokenClaim, against rival: TokenClaim, app: UInt16) -> Verdict {
        let isOwnFirst: Bool = own.since < rival.since
        let (first, second): (TokenClaim, TokenClaim) = isOwnFirst ? (own, rival) : (rival, own)
        guard mayTake(second, from: first, app: app) else { return isOwnFirst ? .rivalIsRefused : .rivalStays }
        let isTakenBack: Bool = first.registeredAt > second.registeredAt && mayTake(first, from: second, app: app)
        return isTakenBack == isOwnFirst ? .ownIsLater : .rivalStays
    }

    private func mayTake(_ taker: TokenClaim, from holder: TokenClaim, app: UInt16) -> Bool {
        guard let producer = taker.registrant else {
            // Its row is from before 0.11, or from an import that did not say, so it may be a phone's. A card rarely
            // changes its user or device, so the safer guess is that it was.
            let changesUser: Bool = !taker.user.isEmpty && !holder.user.isEmpty && taker.user != holder.user
            let changesDevice: Bool =
                !taker.device.isEmpty && !holder.device.isEmpty && !isOfSamePhone(holder, as: taker, app: app)
            return !changesUser && !changesDevice && !isOfOtherProducer(holder, for: taker.creator, app: app)
        }
        guard !producer.isOfPhones || isOfSamePhone(holder, as: taker, app: app) else { return false }
        return !isOfOtherProducer(holder, for: producer, app: app)
    }

    /// Nothing shows whose token it is if it was registered without user and device.
    private func isOfSamePhone(_ holder: TokenClaim, as taker: TokenClaim, app: UInt16) -> Bool {
        guard !holder.user.isEmpty || !holder.device.isEmpty else { return false }
        let hasSameUser: Bool = holder.user.isEmpty || holder.user == taker.user
        guard !holder.device.isEmpty, holder.device != taker.device else { return hasSameUser }
        let held = DeviceName(app: app, user: holder.user, device: holder.device)
        return registry.table.formerNames(of: DeviceName(app: app, user: taker.user, device: taker.device))
            .contains(where: held.mayMean)
    }

    /// `OwnerContext.isOfOtherProducer` for an activity that another node may serve.
    private func isOfOtherProducer(_ holder: TokenClaim, for producer: [UInt8], app: UInt16) -> Bool {
        guard let rights = context.rights, !producer.isEmpty else { return false }
        func mayPublish(_ name: [UInt8]) -> Bool {
            !name.isEmpty
                && rights.allowsForwarded(
                    user: String(decoding: name, as: UTF8.self), app: context.settings.apps[Int(app)],
                    name: holder.activity[...])
        }
        return !mayPublish(producer) && [holder.creator, holder.registrant ?? []].contains(where: mayPublish)
    }
}
