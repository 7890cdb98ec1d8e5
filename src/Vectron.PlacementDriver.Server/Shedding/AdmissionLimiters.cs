using System.Collections.Frozen;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Shedding;

/// <summary>
/// Assigns each call of the placement service to a limiter. Reads and writes have separate limiters, because the CPU is
/// the only resource that they share. Admin calls are not limited, because they are rare and are needed most during
/// overload.
/// </summary>
internal sealed class AdmissionLimiters
{
    private readonly FrozenDictionary<string, AdmissionRule> rules;

    public AdmissionLimiters(TimeProvider time)
    {
        var (reads, writes) = (new AdmissionLimiter("reads", time), new AdmissionLimiter("writes", time));
        All = [reads, writes];
        rules = PlacementService.Descriptor.Methods.ToFrozenDictionary(
            method => $"/{PlacementService.Descriptor.FullName}/{method.Name}", method => CreateRule(method.Name, reads, writes));
    }

    /// <summary>The limiters.</summary>
    public ImmutableArray<AdmissionLimiter> All { get; }

    /// <summary>Whether any limiter is currently shedding load.</summary>
    public bool IsShedding => All[0].IsShedding || All[1].IsShedding;

    /// <summary>Finds the rule for a path such as "/package.Service/Method"; null if there is none.</summary>
    public AdmissionRule? FindRule(string path) => rules.GetValueOrDefault(path);

    // Bulk calls are those that can safely be retried later. Heartbeats are not bulk calls, because a worker whose
    // heartbeats are refused would be declared down.
    private static AdmissionRule CreateRule(string method, AdmissionLimiter reads, AdmissionLimiter writes) => method switch
    {
        nameof(PlacementService.PlacementServiceBase.CreateCollection)
            or nameof(PlacementService.PlacementServiceBase.DeleteCollection)
            or nameof(PlacementService.PlacementServiceBase.Rebalance) => new AdmissionRule(writes, IsBulk: true),
        nameof(PlacementService.PlacementServiceBase.RegisterWorker)
            or nameof(PlacementService.PlacementServiceBase.Heartbeat)
            or nameof(PlacementService.PlacementServiceBase.DrainWorker)
            or nameof(PlacementService.PlacementServiceBase.RemoveWorker)
            or nameof(PlacementService.PlacementServiceBase.RegisterReranker)
            or nameof(PlacementService.PlacementServiceBase.RerankerHeartbeat) => new AdmissionRule(writes, IsBulk: false),
        _ => new AdmissionRule(reads, IsBulk: false),
    };
}
