using System.Collections.Frozen;
using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Defences.Shedding;

/// <summary>
/// Assigns each call of the placement service to a limiter. Reads and writes have separate limiters, because the CPU is
/// the only resource that they share. Admin calls are not limited, because they are rare and are needed most during
/// overload.
/// </summary>
internal sealed class AdmissionLimiters
{
    // A worker makes one call at a time, so it is never refused. That would cost more than serving it, because it would
    // list all workers and call again.
    private const int MinWritesPerConnection = 4;

    // A gateway asks for many routes at a time.
    private const int MinReadsPerConnection = 32;

    // Deletions relieve a node. They are refused only in a flood, which would fill the write queue.
    private const int MinDeletionsPerConnection = 512;

    private readonly AdmissionLimiter reads;
    private readonly AdmissionLimiter writes;
    private readonly FrozenDictionary<string, AdmissionRule> rules;

    public AdmissionLimiters(TimeProvider time)
    {
        // Only reads are limited by the processor alone.
        reads = new AdmissionLimiter("reads", time, GetProcessorTimePerCore);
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

    /// <summary>Stops counting a call as in flight, until the result is disposed.</summary>
    public Suspension Suspend(ServerCallContext call)
    {
        var rule = FindRule(call.Method);
        var connectionCalls = rule?.FindCounter(call.GetHttpContext());
        rule?.Limiter.Suspend(connectionCalls);
        return new Suspension(rule?.Limiter, connectionCalls);
    }

    private static TimeSpan GetProcessorTimePerCore() => Environment.CpuUsage.TotalTime / Environment.ProcessorCount;

    // Bulk calls are those that can safely be retried later.
    private AdmissionRule CreateRule(string method)
    {
        var write = new AdmissionRule(writes, MinWritesPerConnection) { IsWrite = true };
        return method switch
        {
            nameof(PlacementService.PlacementServiceBase.CreateCollection)
                or nameof(PlacementService.PlacementServiceBase.Rebalance) => write with { IsBulk = true },
            nameof(PlacementService.PlacementServiceBase.DeleteCollection) =>
                write with { MinShare = MinDeletionsPerConnection },
            nameof(PlacementService.PlacementServiceBase.Heartbeat) => write with { IsHeartbeat = true },
            nameof(PlacementService.PlacementServiceBase.RegisterWorker)
                or nameof(PlacementService.PlacementServiceBase.DrainWorker)
                or nameof(PlacementService.PlacementServiceBase.RemoveWorker)
                or nameof(PlacementService.PlacementServiceBase.RegisterReranker)
                or nameof(PlacementService.PlacementServiceBase.RerankerHeartbeat) => write,
            _ => new AdmissionRule(reads, MinReadsPerConnection),
        };
    }

    /// <summary>Counts a suspended call as in flight again when it is disposed.</summary>
    public readonly struct Suspension(AdmissionLimiter? limiter, CallCounter? connectionCalls) : IDisposable
    {
        public void Dispose() => limiter?.Enter(connectionCalls);
    }
}
