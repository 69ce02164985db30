namespace OrleansStore.S3.Errors;

/// <summary>An error code of S3 and its HTTP status.</summary>
internal sealed record S3Error(string Code, int Status)
{
    public static readonly S3Error AuthorizationHeaderMalformed = new(nameof(AuthorizationHeaderMalformed), 400);
    public static readonly S3Error AuthorizationQueryParametersError = new(nameof(AuthorizationQueryParametersError), 400);
    public static readonly S3Error BadDigest = new(nameof(BadDigest), 400);
    public static readonly S3Error EntityTooLarge = new(nameof(EntityTooLarge), 400);
    public static readonly S3Error EntityTooSmall = new(nameof(EntityTooSmall), 400);
    public static readonly S3Error IncompleteBody = new(nameof(IncompleteBody), 400);
    public static readonly S3Error InvalidArgument = new(nameof(InvalidArgument), 400);
    public static readonly S3Error InvalidBucketName = new(nameof(InvalidBucketName), 400);
    public static readonly S3Error InvalidDigest = new(nameof(InvalidDigest), 400);
    public static readonly S3Error InvalidPart = new(nameof(InvalidPart), 400);
    public static readonly S3Error InvalidPartOrder = new(nameof(InvalidPartOrder), 400);
    public static readonly S3Error InvalidPolicyDocument = new(nameof(InvalidPolicyDocument), 400);
    public static readonly S3Error InvalidRequest = new(nameof(InvalidRequest), 400);
    public static readonly S3Error InvalidRetentionPeriod = new(nameof(InvalidRetentionPeriod), 400);
    public static readonly S3Error InvalidTag = new(nameof(InvalidTag), 400);
    public static readonly S3Error InvalidUri = new("InvalidURI", 400);
    public static readonly S3Error KeyTooLong = new("KeyTooLongError", 400);
    public static readonly S3Error MalformedPolicy = new(nameof(MalformedPolicy), 400);
    public static readonly S3Error MalformedPost = new("MalformedPOSTRequest", 400);
    public static readonly S3Error MalformedTrailer = new("MalformedTrailerError", 400);
    public static readonly S3Error MalformedXml = new("MalformedXML", 400);
    public static readonly S3Error MaxMessageLengthExceeded = new(nameof(MaxMessageLengthExceeded), 400);
    public static readonly S3Error MetadataTooLarge = new(nameof(MetadataTooLarge), 400);
    public static readonly S3Error RequestTimeout = new(nameof(RequestTimeout), 400);
    public static readonly S3Error Sha256Mismatch = new("XAmzContentSHA256Mismatch", 400);
    public static readonly S3Error AccessDenied = new(nameof(AccessDenied), 403);
    public static readonly S3Error AccessForbidden = new(nameof(AccessForbidden), 403);
    public static readonly S3Error InvalidAccessKeyId = new(nameof(InvalidAccessKeyId), 403);
    public static readonly S3Error RequestTimeTooSkewed = new(nameof(RequestTimeTooSkewed), 403);
    public static readonly S3Error SignatureDoesNotMatch = new(nameof(SignatureDoesNotMatch), 403);
    public static readonly S3Error NoSuchBucket = new(nameof(NoSuchBucket), 404);
    public static readonly S3Error NoSuchBucketPolicy = new(nameof(NoSuchBucketPolicy), 404);
    public static readonly S3Error NoSuchCors = new("NoSuchCORSConfiguration", 404);
    public static readonly S3Error NoSuchEncryption = new("ServerSideEncryptionConfigurationNotFoundError", 404);
    public static readonly S3Error NoSuchKey = new(nameof(NoSuchKey), 404);
    public static readonly S3Error NoSuchLifecycle = new("NoSuchLifecycleConfiguration", 404);
    public static readonly S3Error NoSuchLockConfiguration = new("ObjectLockConfigurationNotFoundError", 404);
    public static readonly S3Error NoSuchPublicAccessBlock = new("NoSuchPublicAccessBlockConfiguration", 404);
    public static readonly S3Error NoSuchRetention = new("NoSuchObjectLockConfiguration", 404);
    public static readonly S3Error NoSuchTagSet = new(nameof(NoSuchTagSet), 404);
    public static readonly S3Error NoSuchUpload = new(nameof(NoSuchUpload), 404);
    public static readonly S3Error NoSuchVersion = new(nameof(NoSuchVersion), 404);
    public static readonly S3Error MethodNotAllowed = new(nameof(MethodNotAllowed), 405);
    public static readonly S3Error BucketNotEmpty = new(nameof(BucketNotEmpty), 409);
    public static readonly S3Error ConditionalRequestConflict = new(nameof(ConditionalRequestConflict), 409);
    public static readonly S3Error InvalidBucketState = new(nameof(InvalidBucketState), 409);
    public static readonly S3Error MissingContentLength = new(nameof(MissingContentLength), 411);
    public static readonly S3Error PreconditionFailed = new(nameof(PreconditionFailed), 412);
    public static readonly S3Error InvalidRange = new(nameof(InvalidRange), 416);
    public static readonly S3Error InternalError = new(nameof(InternalError), 500);
    public static readonly S3Error NotImplemented = new(nameof(NotImplemented), 501);
    public static readonly S3Error ServiceUnavailable = new(nameof(ServiceUnavailable), 503);
    public static readonly S3Error SlowDown = new(nameof(SlowDown), 503);

    /// <summary>S3 has no code for a full store. The status is that of the HTTP API.</summary>
    public static readonly S3Error InsufficientStorage = new(nameof(InsufficientStorage), 507);

    /// <summary>Returns the exception that answers a request with this error.</summary>
    public S3Exception With(string message) => new(this, message);
}
