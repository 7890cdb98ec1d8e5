using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Finds the identities that a name covers, as far as the cluster knows them.</summary>
internal static class KnownNames
{
    /// <summary>Lists the matching callers, workers and rerankers, each as ROLE/NAME.</summary>
    /// <param name="name">NAME or ROLE/NAME.</param>
    /// <param name="callers">The credentials that the nodes know for that name.</param>
    /// <param name="state">The state. It also keeps the addresses of removed workers.</param>
    public static ImmutableSortedSet<string> Match(string name, ListCallersResponse callers, PlacementSnapshot state)
    {
        var workers = state.Workers.Values.Concat(state.AbsentWorkers.Values.Select(absent => absent.Worker))
            .Select(worker => worker.RaftAddress)
            .Concat(state.RerankerIdsByGrpcAddress.Keys)
            .Select(address => new Identity(Role.Worker, address))
            .Where(worker => worker.IsMeantBy(name));
        return callers.Credentials.Select(credential => $"{credential.Role}/{credential.Name}")
            .Concat(workers.Select(worker => worker.ToString()))
            .ToImmutableSortedSet(StringComparer.Ordinal);
    }
}
