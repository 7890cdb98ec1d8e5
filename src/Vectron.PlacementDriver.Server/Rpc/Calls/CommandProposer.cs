using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Proposes the command of a gRPC call, with the call's deadline, idempotency key and caller. Trailers report the
/// applied index, and whether the command changed anything.
/// </summary>
internal sealed class CommandProposer(
    IReplicationHost replication, StateReader reader, DeadlineTokens deadlines, GrowthGuard growth,
    CallWarnings warnings)
{
    /// <summary>
    /// Proposes a command and returns its outcome, even if the command is rejected. Records no warnings. In a dry run
    /// (see <see cref="DryRunContext"/>), the command runs on a copy of the state.
    /// </summary>
    public async ValueTask<CommittedCommand> ProposeAsync(Command command, IMessage request, ServerCallContext call)
    {
        if (DryRunContext.Of(call) is { } dryRun)
        {
            var state = await reader.ReadAsync(call);
            if (GrowthGuard.Guards(command))
            {
                await growth.ThrowIfRefusedAsync(command, state, CallDeadline.Of(call), deadlines.GetToken(call));
            }

            return await dryRun.RunAsync(command, state, call);
        }

        // Writes ignore the consistency header, but an invalid value is still an error.
        RpcMetadata.ValidateConsistency(call);
        var key = CreateIdempotencyKey(request, call);
        var by = IsOwnReport(command) ? null : CallerName.Of(call);
        var committed = GrowthGuard.Guards(command)
            ? await growth.ProposeAsync(command, key, by, CallDeadline.Of(call), deadlines.GetToken(call))
            : await replication.ProposeAsync(command, key, by, CallDeadline.Of(call), deadlines.GetToken(call));
        AppliedIndexTrailer.Set(call, committed.Snapshot);
        if (committed.Outcome.Changed is { } hasChanged)
        {
            RpcMetadata.ReportChanged(call, hasChanged);
        }

        return committed;
    }

    /// <summary>
    /// Proposes a command and records its <see cref="CallWarnings"/>. Throws if the command is rejected.
    /// </summary>
    public async ValueTask<CommittedCommand> ProposeOrThrowAsync(
        Command command, IMessage request, ServerCallContext call)
    {
        ImmutableArray<string> forecastWarnings = [];
        if (CallWarnings.NeedsForecast(command))
        {
            var state = await reader.ReadAsync(call);
            forecastWarnings = await warnings.ForecastAsync(command, state, call);
        }

        var committed = await ProposeAsync(command, request, call);
        if (!committed.Outcome.IsAccepted)
        {
            var refusalWithAdvice = ReplicaAdvice.FitRefusal(command, committed.Outcome, committed.Snapshot);
            throw RpcStatus.Rejected(refusalWithAdvice);
        }

        warnings.Record(command, forecastWarnings, committed.Snapshot, call);
        return committed;
    }

    // A worker or reranker only reports about itself. What follows from that is the driver's decision.
    private static bool IsOwnReport(Command command) =>
        command is RecordHeartbeat or RegisterWorker or RecordRerankerHeartbeat or RegisterReranker;

    private static IdempotencyKey? CreateIdempotencyKey(IMessage request, ServerCallContext call)
    {
        if (RpcMetadata.GetIdempotencyKey(call) is not { } value)
        {
            return null;
        }

        var key = new IdempotencyKey(value, ComputeRequestDigest(call.Method, request));
        if (key.Validate() is { } error)
        {
            throw RpcStatus.InvalidArgument(error);
        }

        return key;
    }

    private static string ComputeRequestDigest(string method, IMessage request)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(method));
        hash.AppendData([0]);
        hash.AppendData(request.ToByteArray());
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
