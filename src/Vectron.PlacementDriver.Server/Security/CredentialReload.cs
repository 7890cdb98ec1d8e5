namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Checks once a second whether certificates or tokens have changed.</summary>
internal sealed partial class CredentialReload(Credentials credentials, TimeProvider time, ILogger<CredentialReload> logger)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(7);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromHours(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        long? lastWarnedAt = null;
        var hasExpired = false;
        do
        {
            TryRefresh();
            var timeLeft = credentials.Current.Tls.CertificateEnd - time.GetUtcNow();
            if (timeLeft < WarningPeriod && (hasExpired != timeLeft < TimeSpan.Zero || lastWarnedAt is not { } last || time.GetElapsedTime(last) >= WarningInterval))
            {
                (lastWarnedAt, hasExpired) = (time.GetTimestamp(), timeLeft < TimeSpan.Zero);
                Warn(timeLeft);
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private void Warn(TimeSpan timeLeft)
    {
        if (timeLeft < TimeSpan.Zero)
        {
            Log.HasExpired(logger, credentials.Current.Tls.CertificateEnd);
        }
        else
        {
            Log.Expires(logger, timeLeft.TotalHours);
        }
    }

    private void TryRefresh()
    {
        try
        {
            if (credentials.Refresh())
            {
                var current = credentials.Current;
                Log.Reloaded(logger, current.Tls.Certificate.SerialNumber, current.Tls.Certificate.NotAfter.ToUniversalTime(), current.Tokens.Count);
            }
        }
        catch (CredentialException exception)
        {
            Log.NotReloaded(logger, exception.Message);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3400, LogLevel.Information, "New credentials are in use: certificate {Serial}, valid until {NotAfter:u}, tokens: {Tokens}")]
        public static partial void Reloaded(ILogger logger, string serial, DateTime notAfter, int tokens);

        [LoggerMessage(3401, LogLevel.Error, "The changed credentials cannot be used, so the previous ones stay in use: {Reason}")]
        public static partial void NotReloaded(ILogger logger, string reason);

        [LoggerMessage(3402, LogLevel.Warning, "This node's certificate, or an authority above it, expires in {Hours:0} hours: replace its files")]
        public static partial void Expires(ILogger logger, double hours);

        [LoggerMessage(3403, LogLevel.Error, "This node's certificate, or an authority above it, has expired at {End:u}: clients and other nodes refuse new connections to it. Replace its files, without a restart")]
        public static partial void HasExpired(ILogger logger, DateTimeOffset end);
    }
}
