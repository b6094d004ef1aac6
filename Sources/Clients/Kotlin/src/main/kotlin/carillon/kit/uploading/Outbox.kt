package carillon.kit.uploading

import carillon.kit.uploading.Report.Kind

/** The newest report for each subject, in the order of sending. */
internal class Outbox(saved: List<Report> = emptyList()) {
    var reports: List<Report> = saved
        private set

    /** Whether a report has been added since the last attempt began. */
    var hasNews: Boolean = false

    /** Sign-outs and the registration go first, because they decide whose device it is and how it is started. */
    fun put(report: Report) {
        remove(report)
        reports = (reports + report).sortedWith(compareBy({ it.kind != Kind.SIGN_OUT }, { it.kind != Kind.REGISTER }))
        hasNews = true
    }

    fun putIfAbsent(report: Report) {
        if (reports.none(report::replaces)) put(report)
    }

    /** Removes whichever report has the same subject. */
    fun remove(report: Report) {
        reports = reports.filterNot(report::replaces)
    }

    fun removeAllButSignOuts() {
        reports = reports.filter { it.kind == Kind.SIGN_OUT }
    }

    /** Returns false if the report was replaced or dropped while it was being sent. */
    fun settle(report: Report): Boolean = (report in reports).also { reports = reports - report }

    fun moveToEnd(report: Report) {
        if (settle(report)) reports = reports + report
    }
}
