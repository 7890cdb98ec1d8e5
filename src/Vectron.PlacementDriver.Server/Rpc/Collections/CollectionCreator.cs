using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.LostStates;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Creates collections for the calls of gateways and operators.</summary>
internal sealed class CollectionCreator(
    StateReader reader, CommandProposer proposer, IReplicationHost replication, FirstRoutes firstRoutes,
    ShardIdGuard shardIds)
{
    /// <summary>
    /// Creates a collection. If workers still run a deleted collection of the same name, the answer is delayed (see
    /// <see cref="FirstRoutes.PauseCreationAsync"/>). Dry runs and retries of a committed call are not delayed.
    /// </summary>
    public async Task CreateAsync(CreateCollection command, IMessage request, ServerCallContext call)
    {
        await RefuseGarblingNameAsync(command.Name, call);

        // Check before the command runs. Afterwards its idempotency key is stored, so a first call looks like a retry.
        var mayPause = !DryRunContext.IsDryRun(call) && !IsRetryOfCommittedCall(call);
        await proposer.ProposeOrThrowAsync(await shardIds.PrepareAsync(command, call), request, call);
        if (mayPause)
        {
            await firstRoutes.PauseCreationAsync(command.Name, call);
        }
    }

    // Some characters would garble logs and tables. The command itself must accept names with such characters, because
    // existing Raft logs contain them.
    private async Task RefuseGarblingNameAsync(string name, ServerCallContext call)
    {
        if (!VisibleText.ContainsSeparatorOrBidiControl(name))
        {
            return;
        }

        var snapshot = await reader.ReadAsync(call);
        if (snapshot.Collections.ContainsKey(name))
        {
            // The client gets ALREADY_EXISTS from the command.
            return;
        }

        var quotedName = QuotedText.Of(name);
        var escapedName = VisibleText.Of(quotedName);
        throw RpcStatus.InvalidArgument(
            $"collection name {escapedName} contains a line separator or a text direction mark");
    }

    private bool IsRetryOfCommittedCall(ServerCallContext call)
    {
        var key = RpcMetadata.GetIdempotencyKey(call);
        return key is not null && replication.Current.Idempotency.ByKey.ContainsKey(key);
    }
}
