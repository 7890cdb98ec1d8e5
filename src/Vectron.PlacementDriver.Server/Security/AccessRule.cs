namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The access rule for a method or path.</summary>
/// <param name="Roles">The allowed roles.</param>
/// <param name="IsAudited">Whether each call is written to the audit log.</param>
internal sealed record AccessRule(Role Roles, bool IsAudited = false)
{
    /// <summary>Whether a worker may call too, for itself: see <see cref="SelfServiceInterceptor"/>.</summary>
    public bool AllowsSelfService { get; init; }

    /// <summary>Whether anonymous callers are allowed.</summary>
    public bool AllowsAnonymous => Roles.HasFlag(Role.Anyone);

    /// <summary>Whether a role is allowed.</summary>
    public bool Allows(Role role) => (Roles & role) != Role.None || (AllowsSelfService && role == Role.Worker);
}
