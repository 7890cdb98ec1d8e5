namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Sets up access control. Without TLS, which is the default on loopback, all calls are allowed and only the audit log
/// is active.
/// </summary>
internal static class SecuritySetup
{
    /// <summary>Registers the audit log and, with credentials, everything that checks callers.</summary>
    public static IServiceCollection AddSecurity(this IServiceCollection services, Credentials? credentials)
    {
        services.AddSingleton<AuditLog>().AddSingleton<AuditedCalls>().AddSingleton<RefusalLog>();
        services.AddGrpc(grpc => grpc.Interceptors.Add<AuditedCalls>());
        if (credentials is null)
        {
            return services;
        }

        services.AddGrpc(grpc => grpc.Interceptors.Add<OwnWorkerOnly>());
        return services
            .AddSingleton(credentials)
            .AddSingleton<Callers>()
            .AddSingleton<RateLimits>()
            .AddSingleton<AccessControl>()
            .AddSingleton<SecurityMetrics>()
            .AddSingleton<OwnWorkerOnly>()
            .AddSingleton<PeerTls>()
            .AddHostedService<CredentialReload>();
    }

    /// <summary>Puts access control before a listener's endpoints. Does nothing without credentials.</summary>
    public static IApplicationBuilder UseAccessControl(this IApplicationBuilder branch)
    {
        if (branch.ApplicationServices.GetService<AccessControl>() is { } access)
        {
            branch.Use(access.InvokeAsync);
        }

        return branch;
    }
}
