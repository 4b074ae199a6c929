/**
 * The folders of testdata/ have the same shop in several stacks, each with its default settings and no waiver. An order takes an
 * item from the stock, and a background job awards its points. The shop is correct, unless SHOP_BUG selects a bug.
 */
export interface Stack {
  /** Commands that succeed if the stack's tools are installed, such as `go version`. */
  probes: readonly string[];
  /** A shell command that installs the packages into a copy of the folder, and builds the shop there. */
  install?: string;
  /** A subfolder with a smaller correct service, which uses the same packages. */
  smallService?: string;
  /** What the report of each bug must match, with its lines joined by spaces. It must name the wrong data. */
  findings: Record<keyof typeof SCENARIOS_OF_BUGS, RegExp>;
}

/** `race` saves the stock without a lock, and `job` loses or repeats a job. */
export const SCENARIOS_OF_BUGS = { race: 'order + order', job: 'order + fault' };

/** The keys are the folders. */
export const STACKS: Record<string, Stack> = {
  'django-celery': {
    probes: ['python3 -c "import ensurepip"'],
    install: 'python3 -m venv venv && venv/bin/pip install --quiet --requirement requirements.txt',
    smallService: 'slow-worker',
    findings: {
      race: /no-serial-order.* shop_product\.stock.* is 99 instead of 98/,
      job: /not-atomic.* shop_order\.awarded.* is false instead of true/,
    },
  },
  'express-bullmq': {
    probes: ['npm --version'],
    // Prisma's install scripts download native engines, which this client does not use.
    install: 'npm install --ignore-scripts --no-audit --no-fund && npx prisma generate',
    smallService: 'chained-jobs',
    findings: {
      race: /no-serial-order.* Product\.stock.* is 99 instead of 98/,
      job: /not-atomic.* Customer\.points.* is 20 instead of 10/,
    },
  },
  'go-gorm': {
    probes: ['go version'],
    install: 'go build -o shop .',
    findings: {
      race: /no-serial-order.* products\.stock \(id 1\) is 99 instead of 98/,
      job: /not-atomic.* customers\.points \(id 1\) is 20 instead of 10/,
    },
  },
  'php-fpm': {
    probes: ['nginx -v', 'php-fpm8.2 -v', 'php --ri pdo_pgsql'],
    findings: {
      race: /no-serial-order.* products\.stock \(id 1\) is 99 instead of 98/,
      job: /not-atomic.* customers\.points \(id 1\) is 0 instead of 10/,
    },
  },
  'rails-sidekiq': {
    probes: ['puma --version', 'sidekiq --version', 'gem list --installed --exact railties'],
    findings: {
      race: /no-serial-order.* products\.stock.* is 99 instead of 98/,
      job: /not-atomic.* orders\.awarded.* is false instead of true/,
    },
  },
  'spring-boot': {
    probes: ['mvn --version'],
    install: 'mvn --quiet --batch-mode package',
    findings: {
      race: /no-serial-order.* product\.stock \(id 1\) is 99 instead of 98/,
      job: /not-atomic.* customer\.points \(id 1\) is 0 instead of 10/,
    },
  },
};
