import { SwimWorld } from '../adapters/swim/swim-world.js';
import { membershipConformance } from './membership.js';

membershipConformance('swimMembership', () => new SwimWorld());
