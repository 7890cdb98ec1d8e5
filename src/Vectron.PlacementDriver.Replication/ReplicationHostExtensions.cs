using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;

namespace Vectron.PlacementDriver.Replication;

/// <summary>Short forms of the calls of <see cref="IReplicationHost"/>.</summary>
public static class ReplicationHostExtensions
{
    /// <summary>
    /// Proposes a command that no caller has asked for. See <see cref="IReplicationHost.ProposeAsync"/>.
    /// </summary>
    public static Task<CommittedCommand> ProposeAsync(
        this IReplicationHost host, Command command, IdempotencyKey? key, DateTime deadline,
        CancellationToken cancellationToken) => host.ProposeAsync(command, key, by: null, deadline, cancellationToken);
}
