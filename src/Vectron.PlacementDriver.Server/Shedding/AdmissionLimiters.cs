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
    private readonly AdmissionLimiter reads;
    private readonly AdmissionLimiter writes;
    private readonly FrozenDictionary<string, AdmissionRule> rules;

    public AdmissionLimiters(TimeProvider time)
    {
        reads = new AdmissionLimiter("reads", time);
        writes = new AdmissionLimiter("writes", time);
        All = [reads, writes];

        var service = PlacementService.Descriptor;
        rules = service.Methods.ToFrozenDictionary(
            method => $"/{service.FullName}/{method.Name}", method => CreateRule(method.Name));
    }

    /// <summary>The limiters.</summary>
    public ImmutableArray<AdmissionLimiter> All { get; }

    /// <summary>Whether any limiter is currently shedding load.</summary>
    public bool IsShedding => reads.IsShedding || writes.IsShedding;

    /// <summary>Finds the rule for a path such as "/package.Service/Method"; null if there is none.</summary>
    public AdmissionRule? FindRule(string path) => rules.GetValueOrDefault(path);

    // Bulk calls are those that can safely be retried later. Heartbeats are not bulk calls, because a worker whose
    // heartbeats are refused would be declared down in the end.
    private AdmissionRule CreateRule(string method) => method switch
    {
        nameof(PlacementService.PlacementServiceBase.CreateCollection)
            or nameof(PlacementService.PlacementServiceBase.DeleteCollection)
            or nameof(PlacementService.PlacementServiceBase.Rebalance) => new AdmissionRule(writes, IsBulk: true),
        nameof(PlacementService.PlacementServiceBase.Heartbeat) =>
            new AdmissionRule(writes, IsBulk: false, IsHeartbeat: true),
        nameof(PlacementService.PlacementServiceBase.RegisterWorker)
            or nameof(PlacementService.PlacementServiceBase.DrainWorker)
            or nameof(PlacementService.PlacementServiceBase.RemoveWorker)
            or nameof(PlacementService.PlacementServiceBase.RegisterReranker)
            or nameof(PlacementService.PlacementServiceBase.RerankerHeartbeat) => new AdmissionRule(writes, IsBulk: false),
        _ => new AdmissionRule(reads, IsBulk: false),
    };
}
