using Grpc.Core;
using Polly;
using Polly.Retry;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Sends a call to one node after another until a node answers or the call times out.</summary>
internal sealed class CallRunner : IDisposable
{
    private static readonly ResiliencePropertyKey<PendingCall> PendingCallKey = new("pending-call");

    private readonly PlacementDriverClientOptions options;
    private readonly TimeProvider time;
    private readonly NodeRing nodes;
    private readonly ResiliencePipeline retryPipeline;

    public CallRunner(PlacementDriverClientOptions options, TimeProvider time)
    {
        this.options = options;
        this.time = time;
        var secureConnections = options.Security is null ? null : new ConnectionSecurity(options.Security, time);
        secureConnections?.ValidateFiles();
        nodes = new NodeRing(options.Addresses, address => new DriverNode(address, options, secureConnections, time));
        retryPipeline = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                // Retries are limited by the call's timeout instead of a count, so that a short election cannot use up
                // the retries.
                MaxRetryAttempts = int.MaxValue,
                BackoffType = DelayBackoffType.Exponential,
                UseJitter = true,
                Delay = options.InitialBackoff,
                MaxDelay = options.MaxBackoff,
                ShouldHandle = args => ValueTask.FromResult(
                    args.Context.Properties.GetValue(PendingCallKey, null!).ShouldRetry(args.Outcome.Exception)),
            })
            .Build();
    }

    public delegate AsyncUnaryCall<TResponse> Rpc<TRequest, TResponse>(
        DriverNode node, TRequest request, CallOptions call);

    public async Task<PlacementAnswer<TResponse>> RunAsync<TRequest, TResponse>(
        string method,
        CallKind kind,
        Rpc<TRequest, TResponse> rpc,
        TRequest request,
        PlacementCallOptions? call,
        CancellationToken cancellationToken)
    {
        var timeout = call?.Timeout ?? options.CallTimeout;
        var attemptTimeout = call?.AttemptTimeout ?? options.AttemptTimeout;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero, nameof(call));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(attemptTimeout, TimeSpan.Zero, nameof(call));

        // Only writes get a key. An empty key is not sent.
        var idempotencyKey = kind == CallKind.Write ? call?.IdempotencyKey ?? Guid.NewGuid().ToString("N") : "";
        var headers = CallMetadata.CreateHeaders(call?.Consistency ?? options.Consistency, idempotencyKey);
        var pending = new PendingCall(method, kind, idempotencyKey, options.Addresses.Length, cancellationToken);

        using var timeoutSource = new CancellationTokenSource(timeout, time);
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(timeoutSource.Token, cancellationToken);
        var context = ResilienceContextPool.Shared.Get(linkedSource.Token);
        context.Properties.Set(PendingCallKey, pending);
        try
        {
            return await retryPipeline.ExecuteAsync(
                (attempt, state) => AttemptAsync(rpc, state.request, state.pending, state.headers, state.attemptTimeout, state.callDeadline, attempt),
                context,
                (request, pending, headers, attemptTimeout, callDeadline: time.GetUtcNow() + timeout)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw pending.ToTimeoutException(timeout);
        }
        catch (RpcException) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        catch (RpcException) when (timeoutSource.IsCancellationRequested)
        {
            throw pending.ToTimeoutException(timeout);
        }
        catch (RpcException)
        {
            throw pending.ToException();
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    /// <summary>The driver's nodes. Each call tries the current node first.</summary>
    public NodeRing Nodes => nodes;

    public void Dispose() => nodes.Dispose();

    private async ValueTask<PlacementAnswer<TResponse>> AttemptAsync<TRequest, TResponse>(
        Rpc<TRequest, TResponse> rpc,
        TRequest request,
        PendingCall pending,
        Metadata headers,
        TimeSpan attemptTimeout,
        DateTimeOffset callDeadline,
        ResilienceContext context)
    {
        var node = ChooseNode(pending);
        pending.BeginAttempt(node);
        try
        {
            while (true)
            {
                var attemptDeadline = time.GetUtcNow() + attemptTimeout;
                var deadline = (attemptDeadline < callDeadline ? attemptDeadline : callDeadline).UtcDateTime;
                using var call = rpc(node, request, new CallOptions(headers, deadline, context.CancellationToken));
                var response = await call.ResponseAsync.ConfigureAwait(false);

                // If the answer says that workers are still starting a new collection, ask again while there is time.
                // The node has not failed, so the same node is asked. It may hold each answer back, so the last attempt
                // is the one whose deadline leaves no room for another.
                var isLastAttempt = attemptDeadline + options.InitialBackoff >= callDeadline;
                if (!CallMetadata.IsStarting(call.GetTrailers()) || isLastAttempt)
                {
                    return CallMetadata.CreateAnswer(response, node.Address, pending.Attempts, call.GetTrailers());
                }

                await Task.Delay(options.InitialBackoff, time, context.CancellationToken).ConfigureAwait(false);
            }
        }
        catch (RpcException failure)
        {
            var isNodeFailure = pending.RecordFailure(failure);
            if (isNodeFailure)
            {
                nodes.AdvancePast(node);
            }

            throw;
        }
    }

    private DriverNode ChooseNode(PendingCall pending)
    {
        if (pending.LeaderAddress is not { } leader)
        {
            return nodes.Current;
        }

        var isValid = NodeAddress.TryParse(leader, useTls: options.Security is not null, out _);
        return isValid ? nodes.GetRedirectTarget(leader) : nodes.Current;
    }
}
