using Vectron.PlacementDriver.Server.Shedding;

namespace Vectron.PlacementDriver.Server.LargeReads;

/// <summary>
/// Owns what all <see cref="LargeRead"/>s share, and sends their answers after their handlers have returned. It also
/// counts every call for <see cref="HeavyCallers"/>.
/// </summary>
internal sealed class LargeReadMiddleware(HeavyCallers heavyCallers, StalledReaders stalledReaders) : IDisposable
{
    /// <summary>The turns of all large reads. They measure real work, so they follow the real clock.</summary>
    public TurnScheduler Turns { get; } = new(Math.Max(0.5, Environment.ProcessorCount / 4.0), TimeProvider.System);

    /// <summary>Makes a call a large read, unless it is one already. Null for a call within this process.</summary>
    public LargeRead? Begin(HttpContext context)
    {
        if (Find(context) is { } known)
        {
            return known;
        }

        if (ClientConnection.Of(context) is not { } connection)
        {
            return null;
        }

        var read = new LargeRead(context, connection, Turns, stalledReaders, heavyCallers);
        context.Features.Set(read);
        return read;
    }

    /// <summary>Calls the next handler, and finishes the call if that has made it a large read.</summary>
    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
        }
        catch
        {
            Find(context)?.EndTurn();
            throw;
        }

        heavyCallers.Count(context);
        if (Find(context) is { } read)
        {
            await read.FinishAsync();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Turns.Dispose();

    private static LargeRead? Find(HttpContext context) => (LargeRead?)context.Features[typeof(LargeRead)];
}
