import ClusterModel
import RunEngine

extension TakeOutRules {
    /// How a host is taken out of service and put back: the meaning of a stage's `takeOut`.
    static let shipped = TakeOutRules(
        duties: [.api, .etcd, .pods, .vip],
        // Each host's turn renews the limit, so a stopped run no longer writes to the cluster after an hour.
        measure: Duty.Call(
            MeasureAvailability.kind,
            with: ["except": .string("${host.name}"), "limit": .string("1h")]
        ),
        report: Duty.OwnStage("What clients noticed", Duty.Call(ReportAvailability.kind)),
        hooks: (wait: WaitForHook.kind, before: RunBeforeHook.kind, after: RunAfterHook.kind)
    )
}

extension Duty {
    /// First, because with kubeadm an API server uses only the etcd member beside it.
    fileprivate static let api = Duty(
        "api",
        "A master's API server gets no clients from the load balancers",
        hosts: "masters",
        leave: [Call(DrainBackend.kind, with: ["required": .bool(false)], settable: ["required", "others", "settle"])],
        comeBack: [Call(EnableBackend.kind, with: ["required": .bool(false)], settable: ["required", "timeout"])],
        gates: [ControlPlaneReadyGate.kind],
        leftovers: OwnStage(
            "Masters that an earlier run left drained",
            Call(
                EnableBackend.kind,
                with: ["leftBehind": .bool(true), "required": .bool(false)],
                settable: ["required"]
            )
        )
    )

    fileprivate static let etcd = Duty(
        "etcd",
        "The other etcd members keep quorum, and one of them leads",
        hosts: "etcd",
        checks: [Call(KeepQuorum.kind)],
        leave: [Call(MoveEtcdLeader.kind, with: ["atItsTurn": .bool(true)])],
        gates: [EtcdHealthyGate.kind],
        // Masters rely on an external etcd just as much.
        gatedHosts: "etcd:masters"
    )

    /// A node that an earlier run left cordoned may be half changed, so it is uncordoned only at the end of its own turn.
    fileprivate static let pods = Duty(
        "pods",
        "A node gets no ingress traffic, is cordoned, and its pods are evicted",
        hosts: "masters:workers",
        leave: [
            Call(DrainIngress.kind),
            Call(CordonNode.kind),
            Call(DrainNode.kind, settable: ["timeout", "deleteLocalData", "allowUnmanaged"]),
        ],
        comeBack: [Call(UncordonNode.kind), Call(EnableIngress.kind)],
        gates: [NodeReadyGate.kind, WorkloadsGate.kind]
    )

    /// Last, because moving the VIP resets every connection, also those of a drain.
    fileprivate static let vip = Duty(
        "vip",
        "A load balancer hands the VIP to another one",
        hosts: "loadBalancers",
        leave: [Call(ReleaseVIP.kind)],
        comeBack: [Call(OfferVIP.kind)],
        gates: [VIPHeldGate.kind],
        leftovers: OwnStage(
            "Load balancers that an earlier run left without keepalived",
            Call(OfferVIP.kind, with: ["leftBehind": .bool(true)])
        )
    )
}
