using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Checks the certificates and tokens once a second, and reloads them if they have changed. Also warns when a
/// certificate is about to expire, or lacks the advertised host.
/// </summary>
internal sealed partial class CredentialReload(Credentials credentials, TimeProvider time, ILogger<CredentialReload> logger)
    : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromHours(1);

    private readonly LogThrottle expiryThrottle = new(WarningInterval, time);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var guard = new FailureGuard("Checking the credentials", time, logger);
        guard.Run(WarnOfMissingHost);
        using var timer = new PeriodicTimer(PollInterval, time);
        do
        {
            guard.Run(RefreshCredentials);
            guard.Run(WarnOfExpiryIfDue);
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private void RefreshCredentials()
    {
        try
        {
            var wereReloaded = credentials.Refresh();
            if (wereReloaded)
            {
                var certificate = credentials.Current.Tls.Certificate;
                var notAfter = certificate.NotAfter.ToUniversalTime();
                Log.Reloaded(logger, certificate.SerialNumber, notAfter, credentials.Tokens.Count);
                WarnOfMissingHost();
            }
        }
        catch (CredentialException exception)
        {
            Log.NotReloaded(logger, exception.Message);
        }
    }

    private void WarnOfMissingHost()
    {
        if (credentials.Current.MissingHost is { } host)
        {
            Log.LacksHost(logger, host);
        }
    }

    private void WarnOfExpiryIfDue()
    {
        var expiry = credentials.Current.Tls.CertificateExpiry;
        var timeLeft = expiry - time.GetUtcNow();
        if (timeLeft >= CertificateExpiry.WarningThreshold)
        {
            return;
        }

        var isExpired = timeLeft < TimeSpan.Zero;
        if (!expiryThrottle.TryReserveLine(subject: isExpired))
        {
            return;
        }

        if (isExpired)
        {
            Log.HasExpired(logger, expiry);
        }
        else
        {
            Log.Expires(logger, timeLeft.TotalHours);
        }
    }

    private static partial class Log
    {
        // {Tokens} is the number of tokens, not their values.
        [LoggerMessage(3400, LogLevel.Information, "New credentials are in use: certificate {Serial}, valid until {NotAfter:u}, tokens: {Tokens}")]
        public static partial void Reloaded(ILogger logger, string serial, DateTime notAfter, int tokens);

        [LoggerMessage(3401, LogLevel.Error, "The changed credentials cannot be used, so the previous ones stay in use: {Reason}")]
        public static partial void NotReloaded(ILogger logger, string reason);

        [LoggerMessage(3402, LogLevel.Warning,
            "This node's certificate, or a CA certificate in its chain, expires in {Hours:0} h: renew it, " +
            "for example with 'vectron-pd certs renew', and replace the certificate files")]
        public static partial void Expires(ILogger logger, double hours);

        [LoggerMessage(3403, LogLevel.Error,
            "This node's certificate, or a CA certificate in its chain, has expired ({End:u}): clients and other " +
            "nodes refuse to connect to this node. Renew it, for example with 'vectron-pd certs renew', " +
            "and replace the certificate files; no restart is needed")]
        public static partial void HasExpired(ILogger logger, DateTimeOffset end);

        [LoggerMessage(3404, LogLevel.Warning,
            "This node's certificate lacks its advertised host {Host}, so clients and proxies that expect this name " +
            "reject the node. Replace the certificate, or correct -advertise-grpc-addr")]
        public static partial void LacksHost(ILogger logger, string host);
    }
}
