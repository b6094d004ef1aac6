import CarillonClient
import Codes
import Wire

extension Refusal {
    /// A node of 0.9 refuses a `strict` request for a field that it does not know. That is no mistake of the user's, so
    /// it is reported as a newer node would. Any other refusal is returned as it is.
    func ofOlderNode(unaware field: String) -> Refusal {
        guard nack?.known == .badField, nack?.field == field else { return self }
        return Refusal(Fault(.upgradeIncomplete, "this needs every node to be newer than 0.9"))
    }
}
