namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Checks the certificates and tokens once a second, and reloads them if they have changed. Also warns when a
/// certificate is about to expire.
/// </summary>
internal sealed partial class CredentialReload(Credentials credentials, TimeProvider time, ILogger<CredentialReload> logger)
    : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ExpiryWarningThreshold = TimeSpan.FromDays(7);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromHours(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(PollInterval, time);
        long? lastWarningTimestamp = null;
        var wasExpiredAtLastWarning = false;
        do
        {
            RefreshCredentials();
            var timeLeft = credentials.Current.Tls.CertificateExpiry - time.GetUtcNow();
            if (timeLeft >= ExpiryWarningThreshold)
            {
                continue;
            }

            var isExpired = timeLeft < TimeSpan.Zero;
            if (isExpired != wasExpiredAtLastWarning || IsWarningDue(lastWarningTimestamp))
            {
                lastWarningTimestamp = time.GetTimestamp();
                wasExpiredAtLastWarning = isExpired;
                LogExpiry(timeLeft);
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private bool IsWarningDue(long? lastWarningTimestamp) =>
        lastWarningTimestamp is not { } last || time.GetElapsedTime(last) >= WarningInterval;

    private void LogExpiry(TimeSpan timeLeft)
    {
        if (timeLeft < TimeSpan.Zero)
        {
            Log.HasExpired(logger, credentials.Current.Tls.CertificateExpiry);
        }
        else
        {
            Log.Expires(logger, timeLeft.TotalHours);
        }
    }

    private void RefreshCredentials()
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
        // {Tokens} is the number of tokens, not their values.
        [LoggerMessage(3400, LogLevel.Information, "New credentials are in use: certificate {Serial}, valid until {NotAfter:u}, tokens: {Tokens}")]
        public static partial void Reloaded(ILogger logger, string serial, DateTime notAfter, int tokens);

        [LoggerMessage(3401, LogLevel.Error, "The changed credentials cannot be used, so the previous ones stay in use: {Reason}")]
        public static partial void NotReloaded(ILogger logger, string reason);

        [LoggerMessage(3402, LogLevel.Warning, "This node's certificate, or a CA certificate in its chain, expires in {Hours:0} h: replace the certificate files")]
        public static partial void Expires(ILogger logger, double hours);

        [LoggerMessage(3403, LogLevel.Error, "This node's certificate, or a CA certificate in its chain, has expired ({End:u}): clients and other nodes refuse to connect to this node. Replace the certificate files; no restart is needed")]
        public static partial void HasExpired(ILogger logger, DateTimeOffset end);
    }
}
