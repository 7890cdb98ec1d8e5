using Vectron.PlacementDriver.Server.Defences.Shedding;

namespace Vectron.PlacementDriver.Server.Defences.LargeReads;

/// <summary>
/// Owns what all <see cref="LargeRead"/>s share, and sends their answers after their handlers have returned. It also
/// counts every call for <see cref="HeavyCallers"/>.
/// </summary>
internal sealed class LargeReadMiddleware(HeavyCallers heavyCallers, StalledReaders stalledReaders) : IDisposable
{
    // Routes must not wait behind a flood of other reads.
    private readonly TurnScheduler routeTurns = CreateScheduler();

    /// <summary>The turns of all large reads but routes.</summary>
    public TurnScheduler Turns { get; } = CreateScheduler();

    /// <summary>Makes a call a large read, unless it is one already. Null for a call within this process.</summary>
    public LargeRead? Begin(HttpContext context, bool isRoute = false)
    {
        if (Find(context) is { } known)
        {
            return known;
        }

        if (ClientConnection.Of(context) is not { } connection)
        {
            return null;
        }

        var read = new LargeRead(context, connection, isRoute ? routeTurns : Turns, stalledReaders, heavyCallers);
        context.Features.Set(read);
        return read;
    }

    /// <summary>Calls the next handler, and finishes the call if that has made it a large read.</summary>
    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
            heavyCallers.Count(context);
            if (Find(context) is { } read)
            {
                await read.FinishAsync();
            }
        }
        catch
        {
            // A turn that is not ended would hold up all large reads for good.
            Find(context)?.EndTurn();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Turns.Dispose();
        routeTurns.Dispose();
    }

    // Turns measure real work, so they follow the real clock.
    private static TurnScheduler CreateScheduler() =>
        new(cores: Math.Max(0.5, Environment.ProcessorCount / 4.0), TimeProvider.System);

    private static LargeRead? Find(HttpContext context) => (LargeRead?)context.Features[typeof(LargeRead)];
}
