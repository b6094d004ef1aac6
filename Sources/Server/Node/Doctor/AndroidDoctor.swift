internal import CarillonAPNs
internal import CarillonConfiguration
internal import CarillonDelivery
internal import Codes

/// Checks an app's Firebase service account with a message that FCM only validates.
enum AndroidDoctor {
    /// Returns the results of the `android` check of `carillon doctor`; empty if the app does not send to Android.
    static func examine(_ app: AppSettings, in settings: Settings, timeoutMilliseconds: Int64) -> [DoctorDiagnosis] {
        guard let target = FCMApp(app, settings) else { return [] }
        do throws(Fault) {
            let probe = try FCMProbe(target, timeoutMilliseconds: timeoutMilliseconds)
            let warnings: [DoctorDiagnosis] = probe.warning.map { [DoctorDiagnosis(.android, .warning, $0)] } ?? []
            return warnings + [diagnosis(of: try probe.validate(), project: probe.project)]
        } catch {
            guard error.code != .fcmKeyInvalid else { return [DoctorDiagnosis(.android, .failed, error)] }
            let remedy: String =
                app.simulatesAndroid
                ? "Start the simulator with carillon apns-simulator."
                : "Check that this machine can reach \(FCMApp.tokenHost) and \(FCMApp.host) on port 443."
            return [DoctorDiagnosis(.android, .failed, error, remedy: remedy)]
        }
    }

    private static func diagnosis(of response: ProviderResponse, project: String) -> DoctorDiagnosis {
        let refusal: String = "FCM answers \(response.text) for project \(project)"
        switch FCMClassifier.classify(response).reaction {
        case .accepted, .dropToken, .fix:
            return DoctorDiagnosis(.android, .ok, "FCM accepts the service account for project \(project)")
        case .configuration where response.status == 403:
            let remedy: String =
                "Enable the Firebase Cloud Messaging API in the project, and give the service account the role "
                + "Firebase Cloud Messaging API Admin."
            return DoctorDiagnosis(.android, .failed, refusal, remedy: remedy)
        case .configuration, .signAgain:
            return DoctorDiagnosis(
                .android, .failed, refusal, remedy: "Create a new key in the app's Firebase project.")
        default: return DoctorDiagnosis(.android, .warning, refusal, remedy: "Try again later.")
        }
    }
}
