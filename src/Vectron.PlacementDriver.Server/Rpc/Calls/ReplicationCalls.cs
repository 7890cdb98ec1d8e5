using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Collections;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Performs reads and writes for a gRPC call. Honours the call's deadline, consistency and idempotency key. Reports
/// the applied index in a response trailer.
/// </summary>
internal sealed class ReplicationCalls(
    IReplicationHost replication, StaleReads staleReads, FirstRoutes firstRoutes, ForecastRunner forecasts, TimeProvider time, ILogger<ReplicationCalls> logger)
{
    private readonly SharedDeadline sharedDeadline = new(DefaultDeadline, time);
    private readonly CallWarnings warnings = new(forecasts, time, logger);

    /// <summary>How long a call without a deadline may take.</summary>
    public static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(30);

    /// <summary>Reads the state with the consistency that the call asks for.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<PlacementSnapshot> ReadAsync(ServerCallContext call)
    {
        var snapshot = RpcMetadata.IsLocalReadRequested(call)
            ? ReadLocalState()
            : await replication.ReadAsync(call.Deadline, GetDeadlineToken(call));
        AppliedIndexTrailer.Set(call, snapshot);
        return snapshot;
    }

    /// <summary>Answers a request for a collection's routes, or refuses it if the collection does not exist.</summary>
    public Task<TResponse> ReadRoutesAsync<TResponse>(ServerCallContext call, string name, Func<PlacementSnapshot, Collection, TResponse> answer)
        where TResponse : class, new() => ReadRoutesAsync(
            call,
            snapshot => snapshot.FindCollection(name) is { } collection
                ? answer(snapshot, collection)
                : RpcStatus.Refuse<TResponse>(call, StatusCode.NotFound, CollectionRule.CreateNotFoundMessage(name)),
            name);

    /// <summary>Answers one of the reads that gateways route by. These may be <see cref="StaleReads">stale</see>.</summary>
    /// <param name="call">The call.</param>
    /// <param name="answer">Builds the response from a state, or <see cref="RpcStatus.Refuse">refuses</see> the call.</param>
    /// <param name="collection">The collection whose <see cref="FirstRoutes">first routes</see> a linearizable read waits for; null for none.</param>
    public async Task<TResponse> ReadRoutesAsync<TResponse>(ServerCallContext call, Func<PlacementSnapshot, TResponse> answer, string? collection = null)
        where TResponse : class
    {
        // Only a call that asks for no particular consistency may get a stale answer. TryConfirmAsync first tries a
        // linearizable read that does not wait for an election. Without a leader, answer from this node's own state.
        // If that fails too, the normal read below waits for a leader.
        PlacementSnapshot? snapshot = null;
        if (staleReads.IsEnabled && !RpcMetadata.HasConsistency(call))
        {
            snapshot = await staleReads.TryConfirmAsync(GetDeadlineToken(call));
            if (snapshot is null && staleReads.TryAnswer(call, answer) is { } staleResponse)
            {
                return staleResponse;
            }
        }

        if (RpcMetadata.IsLocalReadRequested(call))
        {
            snapshot = ReadLocalState();
        }
        else
        {
            snapshot ??= await replication.ReadAsync(call.Deadline, GetDeadlineToken(call));
            snapshot = collection is null ? snapshot : await firstRoutes.WaitAsync(snapshot, collection, call);
        }

        AppliedIndexTrailer.Set(call, snapshot);
        return answer(snapshot);
    }

    /// <summary>
    /// Proposes a command and returns its outcome, even if the command is rejected. In a dry run (see
    /// <see cref="DryRunContext"/>), the command runs on a copy of the state.
    /// </summary>
    public async ValueTask<CommittedCommand> ProposeAsync(Command command, IMessage request, ServerCallContext call)
    {
        if (DryRunContext.Of(call) is { } dryRun)
        {
            var state = await ReadAsync(call);
            return await dryRun.RunAsync(command, state, time.GetUtcNow().ToUnixTimeMilliseconds(), forecasts, call.CancellationToken);
        }

        // Writes ignore the consistency header, but an invalid value is still an error.
        _ = RpcMetadata.IsLocalReadRequested(call);
        var key = GetIdempotencyKey(request, call);
        var committed = await replication.ProposeAsync(command, key, call.Deadline, GetDeadlineToken(call));
        AppliedIndexTrailer.Set(call, committed.Snapshot);
        return committed;
    }

    /// <summary>
    /// Proposes a command and records its <see cref="CallWarnings"/>. Throws if the command is rejected.
    /// </summary>
    public async ValueTask<CommittedCommand> ExecuteCommandAsync(Command command, IMessage request, ServerCallContext call)
    {
        var forecast = CallWarnings.NeedsForecast(command) ? await warnings.ForecastAsync(command, await ReadAsync(call), call) : [];
        var committed = await ProposeAsync(command, request, call);
        if (!committed.Outcome.IsAccepted)
        {
            throw RpcStatus.Rejected(ReplicaAdvice.FitRefusal(command, committed.Outcome, committed.Snapshot));
        }

        warnings.Record(command, forecast, committed.Snapshot, call);
        return committed;
    }

    /// <summary>
    /// Creates a collection. If workers still run a deleted collection of the same name, the answer is delayed (see
    /// <see cref="FirstRoutes.PauseCreationAsync"/>). Dry runs and retries of a committed call are not delayed.
    /// </summary>
    public async Task CreateCollectionAsync(CreateCollection command, IMessage request, ServerCallContext call)
    {
        var mayPause = DryRunContext.Of(call) is null && !IsRetryOfCommittedCall(call);
        await ExecuteCommandAsync(command, request, call);
        if (mayPause)
        {
            await firstRoutes.PauseCreationAsync(command.Name, call);
        }
    }

    /// <summary>Computes an answer that plans moves, or shares an earlier one. See <see cref="ForecastRunner"/>.</summary>
    public Task<T> ForecastAsync<T>(PlacementSnapshot state, object question, ServerCallContext call, Func<CancellationToken, T> compute)
        where T : notnull => forecasts.ShareAsync(state, question, compute, call.CancellationToken);

    private bool IsRetryOfCommittedCall(ServerCallContext call) =>
        replication.Current.Idempotency.ByKey.ContainsKey(RpcMetadata.GetIdempotencyKey(call) ?? "");

    // A stopped node must not serve reads: it has left the cluster, or its state cannot be trusted.
    private PlacementSnapshot ReadLocalState() => replication.Status is { Role: RaftRole.Stopped } stopped
        ? throw new ReplicationException(ReplicationFailure.Unavailable, stopped.WaitingFor)
        : replication.Current;

    private static IdempotencyKey? GetIdempotencyKey(IMessage request, ServerCallContext call)
    {
        if (RpcMetadata.GetIdempotencyKey(call) is not { } value)
        {
            return null;
        }

        var key = new IdempotencyKey(value, ComputeRequestDigest(call.Method, request));
        return key.Validate() is { } error ? throw RpcStatus.InvalidArgument(error) : key;
    }

    /// <summary>
    /// Returns a token that is cancelled at the call's deadline, or after about <see cref="DefaultDeadline"/> if the
    /// call has no deadline. Without a deadline, a client disconnect does not cancel the token, because watching for
    /// the disconnect would cost more than serving the call.
    /// </summary>
    /// <exception cref="RpcException">
    /// The deadline had already passed when the call arrived. The gRPC library would treat such a call as having no
    /// deadline.
    /// </exception>
    public CancellationToken GetDeadlineToken(ServerCallContext call)
    {
        // gRPC reports a missing deadline as DateTime.MaxValue.
        if (call.Deadline != DateTime.MaxValue)
        {
            return call.CancellationToken;
        }

        var timeout = GrpcTimeout.Parse(call.GetHttpContext().Request.Headers[GrpcTimeout.Header]);
        if (timeout == TimeSpan.Zero)
        {
            throw RpcStatus.DeadlineAlreadyPassed();
        }

        return sharedDeadline.Token;
    }

    /// <summary>Runs an operation with the token from <see cref="GetDeadlineToken"/>.</summary>
    public ValueTask<T> WithDeadlineAsync<T>(ServerCallContext call, Func<CancellationToken, ValueTask<T>> operation) =>
        operation(GetDeadlineToken(call));

    private static string ComputeRequestDigest(string method, IMessage request)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(method));
        hash.AppendData([0]);
        hash.AppendData(request.ToByteArray());
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
