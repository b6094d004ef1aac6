import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
import Codes
import Wire

/// Keeps a CSV import from replacing what the phone or its backend has registered, because the file may be older. A
/// later import does replace the tokens of an earlier one.
extension DeviceUpdate {
    /// Removes the update's tokens that would take the place of registered ones. The row is outdated then, so its
    /// traits go too, but its topics stay. Returns the fault to report in that case, and otherwise nil.
    mutating func keepRegisteredTokens(in table: DeviceTable) -> Fault? {
        let registered: [DeviceToken] = table.tokens(of: name).filter { !$0.isImported }
        func isOutdated(_ token: Token) -> Bool { registered.contains { token.competes(with: $0) } }
        guard let outdated = tokens.first(where: isOutdated)?.destination else { return nil }
        tokens.removeAll(where: isOutdated)
        traits = DeviceTraits()
        // Without tokens, the environment would apply to those that the device has.
        if tokens.isEmpty { environment = nil }
        let field: String = "\(outdated.kindName)_token"
        let detail: String =
            "`\(field)` was not stored, because the device has registered another token; to replace that, use "
            + "carillon device add"
        return Fault(.badField, detail, at: field)
    }
}

extension DeviceUpdate.Token {
    /// Whether this token would replace `held`, or be preferred to it for some attributes type.
    fileprivate func competes(with held: DeviceToken) -> Bool {
        guard destination.provider == held.destination.provider else { return true }
        let sharesType: Bool =
            attributesType == held.attributesType
            || [attributesType, held.attributesType].contains(DeviceToken.anyType)
        return destination != held.destination && destination.kind == held.destination.kind && sharesType
    }
}
