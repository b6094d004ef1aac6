import CarillonAPI

/// The fields of each report about activities and devices, in the order in which nodes write them.
enum ActivityReportSamples {
    static let all: [ReportSample] = [
        ReportSample(CardReport.self, card),
        ReportSample(StartReport.self, start),
        ReportSample(KeyDetails.self, keyDetails),
        ReportSample(TypeMismatchReport.self, typeMismatch),
        ReportSample(KeyListReport<String>.self, keyList),
        ReportSample(KeyPageReport.self, keyPage),
        ReportSample(KeyPageReport.StateField.self, keyPageStateField),
        ReportSample(KeyPageReport.SentState.self, keyPageSentState),
        ReportSample(KeyPageReport.Budget.self, keyPageBudget),
        ReportSample(HistoryReport.self, history),
        ReportSample(HistoryReport.Step.self, historyStep),
        ReportSample(CallerReport.self, #""may_read_reports":true"#),
        ReportSample(KeyReport.self, key),
        ReportSample(LostPlansReport.self, lostPlans),
        ReportSample(CardlessReport.self, cardless),
        ReportSample(ProfileReport.self, profile),
        ReportSample(ProfileReport.Topic.self, profileTopic),
        ReportSample(RecipientReport.self, recipient),
        ReportSample(RecentEventReport.self, recentEvent),
        ReportSample(RecordReport.self, record),
        ReportSample(RefusalReport.self, refusal),
        ReportSample(ScheduleReport.self, schedule),
        ReportSample(ScheduleReport.Start.self, scheduleStart),
        ReportSample(SearchReport.self, search),
        ReportSample(SearchReport.Match.self, searchMatch),
        ReportSample(SearchReport.UnregisteredStart.self, searchUnregisteredStart),
        ReportSample(SimulatedPhoneReport.self, simulatedPhone),
        ReportSample(SimulatedPhoneReport.Notification.self, simulatedPhoneNotification),
        ReportSample(SimulatedPhoneReport.Card.self, simulatedPhoneCard),
        ReportSample(SimulatedPhoneList.self, simulatedPhoneList),
        ReportSample(TokenReport.self, token),
        ReportSample(TopicListReport.self, topicList),
        ReportSample(TopicReport.self, topic),
        ReportSample(TraceReport.self, trace),
        ReportSample(TraceReport.Step.self, traceStep),
        ReportSample(TraceReport.Identifiers.self, traceIdentifiers),
        ReportSample(WaitingReport.self, waiting),
        ReportSample(WaitingReport.BusyKey.self, waitingBusyKey),
    ]

    private static let card: String = """
        \(recipient), "reason":"s2", "generation":3, "is_on_channel":true, "is_muted":true, "frozen_by":"s10",
        "started_at_ms":11,
        "next_at_ms":4, "reported_at_ms":5, "stale_at_ms":6, "cancelled_at_ms":7, "type_mismatch":{\(typeMismatch)},
        "ended_topic":"s8", "topic_ended_at_ms":9
        """
    private static let start: String = """
        \(recipient), "instance":2, "state":"s3", "since_ms":4, "reason":"s5"
        """
    private static let keyDetails: String = """
        "event_id":"s2", "priority":3, "start_counts":{"a":4}, "identifies_cards":false, "topics":[{\(topic)}],
        "platform":"s5", "token_faults":{"a":6}, "start_refusals":{"a":7}, "type_mismatch":{\(typeMismatch)},
        "is_channel_lost":true, "frozen":[{"cause":"channel-lost", "count":18, "repair":"replace",
        "lacks_channel":true}], "no_channel":"s8", "id_of_earlier_run":"s9", "stale_at_ms":10,
        "named_channel":"s20", "followed_channel":"s21",
        "priority_10_count":11, "priority_10_per_hour":12, "priority_lowered_devices":19,
        "timeline":{"id":"t", "entries":[{"id":"e", "at_ms":1, "event":"end", "alert":true,
        "result":"sent", "handled_at_ms":2}]}, "notes":["s17"], "quarantine":"s13", "is_input_channel_unknown":true,
        "has_automatic_channel":true, "is_start_superseded":true, "type":"s14", "undecodable":"s15",
        "content_state":"s16"
        """
    private static let typeMismatch: String = """
        "started":"s2", "registered":["s3"], "device_count":4
        """
    private static let keyList: String = """
        "node":"s2", "list":"s3", "names":["s4"], "next":5, "known":6
        """
    private static let keyPage: String = """
        "node":"s2", "name":{\(key)}, "state_members":[{\(keyPageStateField)}], "start_counts":{"a":3},
        "newest":{\(record)}, "shows_payloads":true, "taken":{\(keyPageSentState)}, "states":[4],
        "showed":{\(keyPageSentState)}, "events":[{\(recentEvent)}], "tokens":5, "has_quarantined":true,
        "starts":[{\(start)}], "funnel":{"targeted":9, "sent":8, "accepted":7, "on_channel":6, "token_reported":5,
        "dismissed":4, "unknown":3, "failed":{"a":2}, "in_progress":true, "topics":["t"], "channel_id":"c",
        "on_android":1, "no_channel":"n"}, "followers":[{\(token)}], "next":6, "channel_id":"s7",
        "budget":{\(keyPageBudget)}, "history":{\(history)}
        """
    private static let history: String = """
        "other_events":[{\(recentEvent)}], "steps":[{\(historyStep)}], "has_more_devices":true, "revision":2,
        "attributes_type":"s3", "attributes":{"a":4}
        """
    private static let historyStep: String = """
        "at_ms":2, "kind":"s3", "user":"s4", "device":"s5", "reason":"s6"
        """
    private static let keyPageStateField: String = """
        "name":"s2", "is_date":true
        """
    private static let keyPageSentState: String = """
        "at_ms":2, "payload":{"a":3}
        """
    private static let keyPageBudget: String = """
        "left":2, "capacity":3, "per_1000_s":4
        """
    private static let key: String = """
        "app":"s2", "kind":"s3", "name":"s4", "instance":5, "event":"s6", "accepted_at_ms":7, "unsent_ms":8,
        "waits_for":"s9", "awaits":"s10", "deferral":"s11", "new_channel_id":"s12", "is_tokenless":true,
        "is_simulated":true, "tokens":13, "on_channel":14, "refused":15, "turned_off":16, "next_entry_at_ms":17,
        "late_token_instance":18, "late_token_at_ms":19, "waiting_cards_end_at_ms":20, "notifies_users":true,
        "is_app_paused":true, "not_applied":{"cause":"revision", "repair":"reset", "is_late":true, "count":2,
        "last_at_ms":3}, "last_call_at_ms":26, "cardless":{\(cardless)}, "tokens_awaiting_run":27, "ended_by":"s25",
        "is_cancelled":true, \(lostPlans), "starts_at_ms":21, "ends_at_ms":22, "outcome":"s23",
        "reason":"s24", "is_partial":true, \(keyDetails)
        """
    private static let cardless: String = """
        "cause":"no-follower", "is_chosen":true, "topics":["s2"], "counts":{"a":3}
        """
    private static let lostPlans: String = """
        "lost_count":2, "lost_kind":"s3", "lost_id":"s4", "lost_due_at_ms":5
        """
    private static let profile: String = """
        "app":"s2", \(recipient), "platform":"s3", "seen_at_ms":4, "has_start_token":true, "signed_out_at_ms":5,
        "os_version":"s6", "language":"s7", "activities_enabled":true, "frequent_updates":true, "muted":true,
        "topic_count":8, "topics":[{\(profileTopic)}]
        """
    private static let profileTopic: String = """
        "topic":"s2", "muted":true
        """
    private static let recipient: String = """
        "user":"s2", "device":"s3"
        """
    private static let recentEvent: String = """
        "instance":2, "outcome":"s3", "reason":"s4", \(record), "first_ms":5, "settled_ms":6, "sequence":7
        """
    private static let record: String = """
        "id":"s2", "producer":"s3", "event":"s4", "has_alert":true, "stamp_s":5, "important":true, "priority":6,
        "payload_bytes":7, "not_before_ms":8, "expires_at_ms":9, "payload":{"a":10}, "revision":11
        """
    private static let refusal: String = """
        "app":"s2", "user":"s3", "code":"s4", "device":"s5", "activity":"s6", "detail":"s7", "is_temporary":true,
        "at_ms":8
        """
    private static let schedule: String = """
        "node":"s2", "list":"s3", "known":4, "is_whole":false, "starts":[{\(scheduleStart)}]
        """
    private static let scheduleStart: String = """
        "app":"s2", "name":"s3", "event_id":"s4", "due_at_ms":5, "target_count":6, "topics":[{\(topic)}],
        "recipients":[{\(recipient)}]
        """
    private static let search: String = """
        "node":"s2", "time_ms":3, "is_whole":true, "shards":{"total":4, "owned":5, "active":6, "opening":7,
        "behind":8, "rows":9}, "names":[{\(key)}], "devices":[{\(profile)}], "topics_in_use":[{\(topic)}],
        "refusals":[{\(refusal)}], "found":[{\(searchMatch)}], "unregistered":[{\(searchUnregisteredStart)}]
        """
    private static let searchMatch: String = """
        "app":"s2", "name":{\(key)}, "card":{\(card)}, "is_left_to_app":true, "token":{\(token)}, "start":{\(start)}
        """
    private static let searchUnregisteredStart: String = """
        \(recipient), "cancelled_at_ms":2, "name":{\(key)}
        """
    private static let simulatedPhone: String = """
        "phone":2, "app":"s3", "user":"s4", "device_id":"s5", "platform":"s6", "device":7, "topics":["s8"],
        "online":true, "signed_in":false, "pending":9, "error":"s10", "starts_dropped":11,
        "notification":{\(simulatedPhoneNotification)}, "cards":[{\(simulatedPhoneCard)}], "muted":true,
        "muted_topics":["s12"], "notes":["s13"], "start_token":"s14", "ordinary_token":"s15"
        """
    private static let simulatedPhoneNotification: String = """
        "alert":{"a":2}, "at_ms":3, "keys":{"b":4}
        """
    private static let simulatedPhoneCard: String = """
        "card":"s2", "activity":"s3", "generation":4, "status":"s5", "channel":true, "attributes":{"a":6},
        "state":{"a":7}, "alerts":8, "alert":{"a":9}, "alert_at_ms":10, "shown_at_ms":11, "token":"s12"
        """
    private static let simulatedPhoneList: String = """
        "count":2, "phones":[{\(simulatedPhone)}]
        """
    private static let token: String = """
        "kind":"s2", "token":"s3", "attributes_type":"s4", \(recipient), "registered_at_ms":5, "is_behind":true,
        "is_subscriber":true, "awaits_next_run":true, "awaits_run_until_ms":7, "is_late":true, "is_on_channel":true,
        "quarantine":"s6", "is_simulated":true
        """
    private static let topicList: String = """
        "node":"s2", "list":"s3", "topics":[{\(topic)}], "next":4, "known":5, "topics_in_use":[{\(topic)}],
        "is_whole":false
        """
    private static let topic: String = """
        "app":"s2", "topic":"s3", "follower_count":4, "activity":"s5", "followers":[{\(recipient)}],
        "is_misspelled":true
        """
    private static let trace: String = """
        "node":"s2", "stages":[{\(traceStep)}], "omitted_keys":3
        """
    private static let traceStep: String = """
        "stage":"s2", "at_ms":3, "text":"s4", "key_hash":"s5", "key":"s6", \(traceIdentifiers)
        """
    private static let traceIdentifiers: String = """
        "apns_id":"s2", "apns_request_id":"s3", "apns_unique_id":"s4"
        """
    private static let waiting: String = """
        "node":"s2", "names":[{\(key)}], "missed_count":3, "missed_earlier_count":4, "missed":[{\(key)}],
        "tokenless_count":5, "tokenless":[{\(key)}], "refusing_count":6, "refusing":[{\(key)}],
        "busiest":[{\(waitingBusyKey)}], "traffic":[[1,2,3,4,5,6,7,8,1]], "traffic_2h":[[2,2,3,4,5,6,7,8,2]],
        "traffic_day":[[3,2,3,4,5,6,7,8,4]],
        "stages":{"a":[[6]]}
        """
    private static let waitingBusyKey: String = """
        \(key), "events":2, "window_ms":3
        """
}
