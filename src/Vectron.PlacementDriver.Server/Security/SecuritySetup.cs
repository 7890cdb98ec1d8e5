using Vectron.PlacementDriver.Server.Defences.Rates;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Sets up access control. Without TLS, which is the default on loopback, all calls are allowed and only the audit log
/// is active.
/// </summary>
internal static class SecuritySetup
{
    /// <summary>Registers the audit log and, if credentials are configured, the access control services.</summary>
    public static IServiceCollection AddSecurity(this IServiceCollection services, Credentials? credentials)
    {
        services.AddSingleton<AuditLog>().AddSingleton<AuditInterceptor>().AddSingleton<RefusalLog>();
        services.AddSingleton<ClientCertificateTracker>().AddSingleton<ClientRefusalTracker>();
        services.AddSingleton(new TokenDetector(credentials));
        if (credentials is null)
        {
            return services;
        }

        return services
            .AddSingleton(credentials)
            .AddSingleton<CallerAuthenticator>()
            .AddSingleton<CallerRateLimiter>()
            .AddSingleton<AccessControl>()
            .AddSingleton<PlainTextChecks>()
            .AddSingleton<SecurityMetrics>()
            .AddSingleton<WorkerIdentityInterceptor>()
            .AddSingleton<SelfServiceInterceptor>()
            .AddSingleton<CallerTracker>()
            .AddSingleton<RevocationMonitor>()
            .AddSingleton<RevocationInterceptor>()
            .AddSingleton<PeerTls>()
            .AddHostedService<CredentialReload>();
    }

    /// <summary>Adds access control to a listener's pipeline. Does nothing if no credentials are configured.</summary>
    public static IApplicationBuilder UseAccessControl(this IApplicationBuilder branch)
    {
        if (branch.ApplicationServices.GetService<AccessControl>() is { } access)
        {
            branch.Use(access.InvokeAsync);
        }

        return branch;
    }
}
